// Loads one database of a restored copy into the live cluster, under a new name.

#include <algorithm>
#include <filesystem>
#include <iterator>

#include "agent/backup/jobs/jobs.h"
#include "agent/backup/jobs/member_loader.h"
#include "agent/backup/jobs/restored_copy.h"
#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/restore/extraction.h"
#include "common/explanation.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

/// The comment of the new database until all rows are loaded.
constexpr const char* kIncompleteComment = "incomplete skep restore";

Result<void> check_member_writable(const JobContext& job) {
  ASSIGN_OR_RETURN(const auto rows, run_on_member(job, "SELECT @@global.tx_read_only = 1"));
  if (rows != std::vector<SqlRow>{{"1"}}) return {};
  return refusal(Reason::BackupToolFailed,
                 "cannot restore into " + job.request.as_name + ": the member is read-only",
                 {.cause = "Of paired clusters, only the primary accepts writes.",
                  .fix = {"skep status  # shows the role of this cluster"}});
}

Result<void> check_name_unused(const JobContext& job) {
  const std::string& name = job.request.as_name;
  ASSIGN_OR_RETURN(
      const auto rows,
      run_on_member(job,
                    "SELECT schema_comment FROM information_schema.schemata WHERE schema_name = " +
                        quote_string(name)));
  if (rows.empty()) return {};
  Explanation explanation{.cause = "A restore never writes into an existing database.",
                          .fix = {"Choose another name with --as."}};
  if (rows.front() == SqlRow{kIncompleteComment}) {
    explanation.cause = "It is incomplete: an earlier restore into it has not finished.";
    explanation.fix.push_back("Or remove it in `skep sql`: DROP DATABASE " +
                              quote_identifier(name));
  }
  return refusal(Reason::DatabaseExists, "the database " + name + " already exists", explanation);
}

Result<Extraction> isolate_database(const JobContext& job, RestoredCopy& copy) {
  const std::string& database = job.request.database;
  // With any other value, inserting history takes a global privilege.
  ASSIGN_OR_RETURN(const auto secure_timestamp, run_on_member(job, "SELECT @@secure_timestamp"));
  const bool accepts_history = secure_timestamp == std::vector<SqlRow>{{"NO"}};
  RETURN_IF_ERROR(copy.start_server());
  ScratchServer& server = copy.server.value();
  ASSIGN_OR_RETURN(const auto views, server.query(view_query(database)));
  ASSIGN_OR_RETURN(auto objects,
                   server.query(drop_views(database, views) + extraction_queries(database)));
  objects.insert(objects.end(), views.begin(), views.end());
  Extraction extraction = plan_extraction(database, objects, accepts_history);
  if (extraction.collation.empty()) {
    return refusal(Reason::DatabaseNotInBackup,
                   "there was no database " + database + " at " + format_rfc3339(copy.result.time),
                   {.fix = {"Check the name. If it was dropped, find the point before that with",
                            "`skep backup events --match 'DROP DATABASE'`."}});
  }
  RETURN_IF_ERROR(server.query(extraction.statements));
  return extraction;
}

std::string use_database(const JobContext& job) {
  return "USE " + quote_identifier(job.request.database) + ";\n";
}

Result<void> create_tables(const JobContext& job, RestoredCopy& copy, Container& client,
                           const std::vector<SourceTable>& tables) {
  ASSIGN_OR_RETURN(const auto definitions,
                   copy.server.value().query(use_database(job) + definition_queries(tables)));
  ASSIGN_OR_RETURN(const auto statements, create_statements(tables, definitions));
  MemberLoader loader(job, client);
  for (const std::string& statement : statements) {
    RETURN_IF_ERROR(loader.run(statement));
    job.progress("loading", {}, {});
  }
  return loader.close();
}

Result<void> insert_rows(const JobContext& job, RestoredCopy& copy, Container& client,
                         Extraction& extraction) {
  MemberLoader loader(job, client, kInsertSettings);
  Bytes loaded;
  InsertWriter writer(extraction.tables, [&](std::string_view statement) {
    loaded.count += statement.size();
    job.progress("loading", loaded, {});
    return loader.run(statement);
  });
  auto reader = client_command();
  reader.insert(reader.end(), {"--skip-column-names", "--raw", "--quick"});
  RETURN_IF_ERROR(copy.container->stream(
      reader, use_database(job) + row_queries(extraction.tables), [&](int output) {
        return read_chunks(output, [&](std::string_view text) { return writer.add(text); });
      }));
  RETURN_IF_ERROR(writer.finish());
  extraction.differences[kEmptyPeriodsLeftOut] = writer.tables_with_empty_periods();
  return loader.close();
}

/// The client has its own container, so that the scratch server cannot reach the member.
Result<void> load_tables(const JobContext& job, RestoredCopy& copy, Extraction& extraction) {
  ASSIGN_OR_RETURN(
      const auto client,
      Container::start(
          *copy.scratch,
          {.name = "skep-load",
           .image = job.settings.server.image,
           .member_socket = std::filesystem::path(job.settings.paths.socket).parent_path()}));
  RETURN_IF_ERROR(create_tables(job, copy, *client, extraction.tables));
  return insert_rows(job, copy, *client, extraction);
}

Result<void> copy_database(const JobContext& job, RestoredCopy& copy) {
  ASSIGN_OR_RETURN(auto extraction, isolate_database(job, copy));
  RETURN_IF_ERROR(copy.scratch->check_fits(extraction.size));

  const std::string database = "DATABASE " + quote_identifier(job.request.as_name);
  RETURN_IF_ERROR(run_on_member(job, "CREATE " + database + " COLLATE " +
                                         quote_string(extraction.collation) + " COMMENT " +
                                         quote_string(kIncompleteComment)));
  if (auto loaded = load_tables(job, copy, extraction); !loaded) {
    (void)run_on_member(job, "DROP " + database);  // Otherwise the comment marks it.
    return loaded;
  }
  RETURN_IF_ERROR(run_on_member(job, "ALTER " + database + " COMMENT ''"));
  copy.result.tables = extraction.tables.size();
  std::ranges::copy(describe_differences(extraction.differences),
                    std::back_inserter(copy.result.notes));
  return {};
}

}  // namespace

Result<protocol::BackupJobResult> extract_database(const JobContext& job) {
  job.progress("connecting", {}, {});
  RETURN_IF_ERROR(check_member_writable(job));
  RETURN_IF_ERROR(check_name_unused(job));
  ASSIGN_OR_RETURN(const auto catalog, job.repository.catalog());
  ASSIGN_OR_RETURN(const auto plan, plan_restore(job, catalog));
  ASSIGN_OR_RETURN(auto copy, restore_to_plan(job, plan));
  job.progress("loading", {}, {});
  if (auto done = copy_database(job, copy); !done) return copy.scratch->explain(done.error());
  return copy.result;
}

}  // namespace skep::backup
