// Dumps one database of a restored copy, and loads it into the live cluster under a new name.

#include <filesystem>

#include "agent/backup/jobs/jobs.h"
#include "agent/backup/jobs/restored_copy.h"
#include "agent/backup/member/member_sql.h"
#include "agent/backup/plan/extraction.h"
#include "agent/backup/repository/pipe_io.h"
#include "common/explanation.h"
#include "common/job_account.h"
#include "common/load_grants.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

/// The comment of the new database until all rows are loaded.
constexpr const char* kIncompleteComment = "incomplete skep restore";
constexpr Duration kSchemaChangeTimeout{600'000};

/// The dump has no header, which would change sql_mode and so turn invalid dates into zero dates.
std::string load_settings_option() {
  return "--init-command=SET autocommit = 1, max_statement_time = 0, time_zone = '+00:00', " +
         std::string(kLoadRowsUnchanged);
}

Result<std::vector<SqlRow>> run_on_member(const JobContext& job, const std::string& statement) {
  auto rows = run_sql(job.settings.paths.socket,
                      {"SET NAMES utf8mb4, sql_mode='', max_statement_time=0", statement},
                      kSchemaChangeTimeout);
  if (rows) return rows;
  return Error{rows.error().code,
               "cannot restore into " + job.request.as_name + ": " + rows.error().message,
               Reason::BackupToolFailed,
               {.fix = {"Check the name and `skep status`, then run the command again."}}};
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

Result<Extraction> isolate_database(RestoredCopy& copy, const std::string& database) {
  RETURN_IF_ERROR(copy.start_server());
  ScratchServer& server = copy.server.value();
  ASSIGN_OR_RETURN(const auto views, server.query(view_query(database)));
  ASSIGN_OR_RETURN(auto objects,
                   server.query(drop_views(database, views) + extraction_queries(database)));
  objects.insert(objects.end(), views.begin(), views.end());
  Extraction extraction = plan_extraction(database, objects);
  if (extraction.collation.empty()) {
    return refusal(Reason::DatabaseNotInBackup,
                   "there was no database " + database + " at " + format_rfc3339(copy.result.time),
                   {.fix = {"Check the name. If it was dropped, find the point before that with",
                            "`skep backup events --match 'DROP DATABASE'`."}});
  }
  RETURN_IF_ERROR(server.query(extraction.statements));
  return extraction;
}

/// Each INSERT is a transaction of about 1 MiB. The dump does not name its database.
std::vector<std::string> dump_command(const std::string& database, const char* part) {
  return {"mariadb-dump",
          part,
          "--compact",
          "--complete-insert",
          "--skip-triggers",
          "--skip-lock-tables",
          "--no-autocommit=0",
          "--dump-history",
          "--max-allowed-packet=1G",
          "--default-character-set=utf8mb4",
          "--",
          database};
}

/// `part` is the option of mariadb-dump that selects either the definitions or the rows.
/// An application has made the tables, so the client has rights only on the new database.
Result<void> load_dump(const JobContext& job, RestoredCopy& copy, Container& client,
                       const char* part) {
  auto load_command = client_command();
  load_command.emplace_back(load_settings_option());
  load_command.push_back("--database=" + job.request.as_name);
  const JobCommand restricted =
      with_job_account(load_command, {grant_on_database(kLoadPrivileges, job.request.as_name)});
  ASSIGN_OR_RETURN(const auto load, client.launch(restricted.argv));
  (void)write_fully(load->input(), restricted.input);  // If it has exited, wait() says why.
  ASSIGN_OR_RETURN(const auto dump,
                   copy.container->launch(dump_command(job.request.database, part)));
  auto moved = move_stream(dump->output(), load->input(),
                           [&](Bytes done) { job.progress("loading", done, {}); });
  RETURN_IF_ERROR(moved ? dump->wait() : Result<void>{});
  if (auto loaded = load->wait(); !loaded) {
    // The tool is the shell that creates the job account, but the error is the client's.
    loaded.error().message.replace(0, restricted.argv.front().size(), "loading the tables");
    return loaded;
  }
  return moved;
}

/// The client has its own container, so that the scratch server cannot reach the member.
Result<void> load_tables(const JobContext& job, RestoredCopy& copy, const Extraction& extraction) {
  ASSIGN_OR_RETURN(
      const auto container,
      Container::start(
          *copy.scratch,
          {.name = "skep-load",
           .image = job.settings.server.image,
           .member_socket = std::filesystem::path(job.settings.paths.socket).parent_path()}));
  RETURN_IF_ERROR(load_dump(job, copy, *container, "--no-data"));
  RETURN_IF_ERROR(copy.server.value().query(extraction.widen_floats));
  return load_dump(job, copy, *container, "--no-create-info");
}

Result<void> copy_database(const JobContext& job, RestoredCopy& copy) {
  ASSIGN_OR_RETURN(const auto extraction, isolate_database(copy, job.request.database));
  RETURN_IF_ERROR(copy.scratch->check_fits(extraction.size));
  copy.result.tables = extraction.tables;
  std::ranges::copy(extraction.notes, std::back_inserter(copy.result.notes));

  const std::string database = "DATABASE " + quote_identifier(job.request.as_name);
  RETURN_IF_ERROR(run_on_member(job, "CREATE " + database + " COLLATE " +
                                         quote_string(extraction.collation) + " COMMENT " +
                                         quote_string(kIncompleteComment)));
  if (auto loaded = load_tables(job, copy, extraction); !loaded) {
    (void)run_on_member(job, "DROP " + database);  // Otherwise the comment marks it.
    return loaded;
  }
  const auto completed = run_on_member(job, "ALTER " + database + " COMMENT ''");
  return completed ? Result<void>{} : completed.error();
}

}  // namespace

Result<protocol::BackupJobResult> extract_database(const JobContext& job) {
  job.progress("connecting", {}, {});
  RETURN_IF_ERROR(check_name_unused(job));
  ASSIGN_OR_RETURN(const auto catalog, job.repository.catalog());
  ASSIGN_OR_RETURN(const auto plan, plan_restore(job, catalog));
  ASSIGN_OR_RETURN(auto copy, restore_to_plan(job, plan));
  job.progress("loading", {}, {});
  if (auto done = copy_database(job, copy); !done) return copy.scratch->explain(done.error());
  return copy.result;
}

}  // namespace skep::backup
