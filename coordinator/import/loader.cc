#include "coordinator/import/loader.h"

#include <fmt/format.h>

#include <set>
#include <utility>

#include "common/load_grants.h"
#include "common/random.h"
#include "common/sql.h"
#include "common/strings.h"
#include "coordinator/import/dump/client_input.h"
#include "coordinator/import/program_writer.h"
#include "coordinator/import/sessions.h"

namespace skep::coordinator {
namespace {

// The names in information_schema.TABLES are read without opening a view.
constexpr const char* kImportTargetQuery = R"(
SET SESSION wsrep_sync_wait = 1;
SELECT 'database', SCHEMA_NAME FROM information_schema.SCHEMATA;
SELECT 'table', CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.TABLES;
SELECT 'account', CONCAT(User, '@', Host) FROM mysql.global_priv WHERE Host <> '';
SELECT 'collation', COLLATION_NAME FROM information_schema.COLLATIONS;
SELECT 'collation', FULL_COLLATION_NAME
  FROM information_schema.COLLATION_CHARACTER_SET_APPLICABILITY;
SELECT 'sql_mode', @@GLOBAL.sql_mode;
SELECT 'version', @@version;
SELECT 'plugin', PLUGIN_NAME FROM information_schema.ALL_PLUGINS
  WHERE PLUGIN_LIBRARY = 'auth_mysql_sha2.so';
SELECT 'scheduler', @@event_scheduler;
SELECT 'packet', @@max_allowed_packet)";

/// Returns 110803 for "11.8.3-MariaDB".
int numeric_version(const std::string& version) {
  int number = 0;
  for (const std::string& part : split(version.substr(0, version.find('-')), '.'))
    number = number * 100 + parse_integer<int>(part).value_or(0);
  return number;
}

/// Streams the dump's own statements to a member, without waiting for each result.
class DumpWriter {
 public:
  DumpWriter(std::unique_ptr<SqlSession> session, const dump::Target& target,
             const dump::Scan& scan, ProgramWriter& programs)
      : session_(std::move(session)), target_(target), scan_(scan), programs_(programs) {
    for (int i = 0; i < kImportSetupLines; ++i) lines_.add(0);
  }

  /// Each commit takes a round trip to all members, so small changes of rows share a transaction.
  Result<void> write(const dump::Statement& statement) {
    if (!statement.changes_rows || batch_.count + statement.text.size() > kMaxBatchSize.count) {
      RETURN_IF_ERROR(end_batch());
    }
    if (statement.changes_rows && statement.text.size() < kMaxBatchSize.count / 2) {
      if (batch_.count == 0) {
        RETURN_IF_ERROR(send("START TRANSACTION;\n", 0));
      }
      batch_.count += statement.text.size();
    }
    return send(dump::single_statement(statement.text, target_.max_allowed_packet), statement.line);
  }

  /// Adds the programs that come from a catalog, because the database's views may need them.
  Result<void> write(const dump::Use& use) {
    RETURN_IF_ERROR(write(use.statement));
    if (!selected_.insert(use.database).second) return {};
    RETURN_IF_ERROR(wait());
    for (const dump::Program& program : scan_.programs) {
      if (!program.settings || program.database != use.database) continue;
      RETURN_IF_ERROR(programs_.write(program, *program.settings));
    }
    return {};
  }

  Result<void> write(const dump::Program& program) {
    ASSIGN_OR_RETURN(const auto settings, wait());
    return programs_.write(program, settings);
  }

  /// Waits until all statements have run, and returns the state of the session. The random number
  /// keeps a SELECT in the dump from posing as the end of the results.
  Result<dump::ProgramSettings> wait() {
    RETURN_IF_ERROR(end_batch());
    const std::string number = std::to_string(SystemRandom().next());
    lines_.add(0);
    lines_.add(0);
    const auto rows = session_->query(
        "SELECT " + number +
            ", CAST(IFNULL(DATABASE(), '') AS BINARY), @@sql_mode, @@character_set_client,"
            " @@collation_connection, @@collation_database, @@time_zone LIMIT 1",
        kImportStatementTimeout);
    if (!rows) return located(rows.error());
    if (rows->empty() || rows->back().size() != 7 || rows->back()[0] != number)
      return Error{Code::Unavailable, "a statement of the dump has imitated the server's answer"};
    const SqlRow& row = rows->back();
    const bool has_database = !row[1].empty() && row[1] != "NULL";
    return dump::ProgramSettings{has_database ? row[1] : "", row[2], row[3], row[4],
                                 has_database ? row[5] : "", row[6]};
  }

 private:
  static constexpr Bytes kMaxBatchSize = kib(256);

  Result<void> send(const std::string& input, std::uint64_t line) {
    lines_.add(line);
    auto sent = session_->send(input, kImportStatementTimeout);
    return sent ? sent : located(sent.error());
  }

  Result<void> end_batch() {
    return std::exchange(batch_, {}).count == 0 ? Result<void>{} : send("COMMIT;\n", 0);
  }

  Error located(const Error& error) const {
    return {Code::Unavailable, lines_.translate(error.message)};
  }

  std::unique_ptr<SqlSession> session_;
  const dump::Target& target_;
  const dump::Scan& scan_;
  ProgramWriter& programs_;
  dump::LineMap lines_;
  Bytes batch_{};  // Of the statements in the open transaction.
  std::set<std::string> selected_;
};

/// When this returns, the session has ended and its account is being dropped.
Result<void> run_steps(const InContainer& member, const dump::Target& target,
                       const dump::Scan& scan, const ImportWork& work, ProgramWriter& programs) {
  ASSIGN_OR_RETURN(
      auto session,
      open_import_session(
          member, import_grants(scan.findings, fmt::format("{}, EXECUTE", kLoadPrivileges))));
  DumpWriter writer(std::move(session), target, scan, programs);
  if (scan.findings.databases.contains(target.database)) {
    for (const char* verb : {"CREATE DATABASE IF NOT EXISTS ", "USE "}) {
      RETURN_IF_ERROR(writer.write(dump::Statement{verb + quote_identifier(target.database)}));
    }
  }
  RETURN_IF_ERROR(work.steps([&](const dump::Step& step) {
    return std::visit([&](const auto& each) { return writer.write(each); }, step);
  }));
  const auto settings = writer.wait();
  return settings ? Result<void>{} : settings.error();
}

Result<std::vector<std::string>> run_account_statements(const InContainer& member,
                                                        const dump::Target& target,
                                                        const dump::Scan& scan) {
  const std::vector<std::string> missing_table_column_or_routine{"1146", "1054", "1305"};
  std::vector<std::string> skipped;
  std::unique_ptr<SqlSession> session;
  std::string set_role;  // For a new session.
  for (const std::string& statement : scan.account_statements) {
    const std::string line = dump::single_statement(statement, target.max_allowed_packet);
    const std::string input = session ? line : set_role + line;
    if (!session) {
      ASSIGN_OR_RETURN(session, open_root_session(member));
    }
    if (to_upper(statement).starts_with("SET ROLE")) set_role = line;
    const auto result = session->query(input, kImportStatementTimeout);
    if (result) continue;
    const std::string shown = dump::without_passwords(statement);
    if (!contains(missing_table_column_or_routine, error_number(result.error())))
      return Error{Code::Unavailable, shown + ": " + result.error().message};
    skipped.push_back(shown);
    session.reset();  // An error closes the connection.
  }
  return skipped;
}

}  // namespace

Result<dump::Target> read_import_target(const InContainer& member) {
  ASSIGN_OR_RETURN(const auto session, open_root_session(member));
  const auto rows = session->query(kImportTargetQuery);
  if (!rows) return Error{Code::Unavailable, rows.error().message};
  dump::Target target;
  for (const SqlRow& row : *rows) {
    if (row.size() != 2) continue;
    if (row[0] == "database") target.databases.insert(row[1]);
    if (row[0] == "table") target.tables.insert(row[1]);
    if (row[0] == "account") target.accounts.insert(row[1]);
    if (row[0] == "collation") target.collations.insert(row[1]);
    if (row[0] == "sql_mode") target.server.sql_mode = row[1];
    if (row[0] == "version") target.server.version = numeric_version(row[1]);
    if (row[0] == "scheduler") target.runs_events = row[1] == "ON";
    if (row[0] == "plugin") target.has_sha2_plugin = true;
    if (row[0] == "packet") parse_integer_into(row[1], target.max_allowed_packet.count);
  }
  return target;
}

Result<std::vector<std::string>> load_import(const InContainer& member, const dump::Target& target,
                                             const dump::Scan& scan, const ImportWork& work) {
  ProgramWriter programs(member, target, scan);
  auto done = run_steps(member, target, scan, work, programs);
  if (done && work.after_steps) done = work.after_steps();
  if (!done) return std::move(done).error();
  // A view can be created only if the definers of the views that it reads exist.
  auto skipped = run_account_statements(member, target, scan);
  if (!skipped) return skipped;
  RETURN_IF_ERROR(programs.finish());
  return skipped;
}

}  // namespace skep::coordinator
