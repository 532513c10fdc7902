#include "coordinator/import/program_writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/load_grants.h"
#include "common/random.h"
#include "common/strings.h"
#include "coordinator/import/dump/client_input.h"
#include "coordinator/import/sessions.h"

namespace skep::coordinator {
namespace {

// An import holds a lock with the name of its stand-in.
constexpr const char* kDropAbandonedStandIns = R"(
SET @abandoned = (SELECT GROUP_CONCAT(User, '@localhost') FROM mysql.global_priv
  WHERE Host = 'localhost' AND User RLIKE '^skep_import_[0-9a-f]{16}$' AND IS_FREE_LOCK(User));
EXECUTE IMMEDIATE IFNULL(CONCAT('DROP USER IF EXISTS ', @abandoned), 'DO 0');
)";

std::string settings_sql(const dump::ProgramSettings& settings) {
  std::string sql = "SET sql_mode = " + quote_string(settings.sql_mode);
  for (const auto& [name, value] : {std::pair("character_set_client", settings.character_set),
                                    std::pair("collation_connection", settings.collation),
                                    std::pair("time_zone", settings.time_zone)}) {
    if (!value.empty()) sql += fmt::format(", {} = {}", name, quote_string(value));
  }
  return sql;
}

/// Takes the result of SHOW CREATE. The copy can also be one that a failed import has left.
bool is_provisional_copy(const std::vector<SqlRow>& shown) {
  const std::string definer =
      shown.empty() ? "" : text_between(join(shown[0], " "), " DEFINER=", "@");
  return contains(definer, "skep_import_");
}

Error program_error(const dump::Program& program, const Error& error) {
  std::string message = error.message;
  const std::string client_line = " at line " + text_between(message, " at line ", ":");
  if (const std::size_t at = message.find(client_line); at != std::string::npos)
    message.replace(at, client_line.size(),
                    program.line == 0 ? "" : fmt::format(" at line {}", program.line));
  return {Code::Unavailable, program.full_name() + ": " + message};
}

}  // namespace

ProgramWriter::ProgramWriter(const InContainer& member, const dump::Target& target,
                             const dump::Scan& scan)
    : member_(member),
      target_(target),
      scan_(scan),
      stand_in_{fmt::format("skep_import_{:016x}", SystemRandom().next()), "localhost"} {}

ProgramWriter::~ProgramWriter() {
  if (!has_stand_in_) return;
  if (const auto root = open_root_session(member_))
    (void)(*root)->query("DROP USER IF EXISTS " + stand_in_.text());
}

Result<void> ProgramWriter::write(const dump::Program& program,
                                  const dump::ProgramSettings& settings) {
  if (program.dialect !=
      dump::Dialect::of(target_.server.version, settings.sql_mode, settings.character_set)) {
    return program_error(program, {Code::Invalid,
                                   "the scan could not tell its sql_mode or character set; "
                                   "set them to constants"});
  }
  settings_[program.number] = settings;
  if (program.verb == "DROP") {
    const auto dropped = run(program, {dump::program_sql(program)});
    return dropped ? Result<void>{} : program_error(program, dropped.error());
  }
  if (program.type == "EVENT" || (program.type == "TRIGGER" && !scan_.runs_programs)) return {};
  const auto created = create_provisional(program);
  return created ? created : program_error(program, created.error());
}

Result<void> ProgramWriter::finish() {
  for (const dump::Program& program : scan_.programs) {
    if (existing_.contains(program.number)) continue;
    if (auto created = create_final(program); !created)
      return program_error(program, created.error());
  }
  return {};
}

Result<void> ProgramWriter::open() {
  if (session_) return {};
  Grants grants = import_grants(scan_.findings, "ALL");
  grants.insert(grants.end(), {"SET USER ON *.*", "SELECT ON mysql.proc"});
  ASSIGN_OR_RETURN(session_, open_import_session(member_, grants));
  const auto locked = session_->query("DO GET_LOCK(" + quote_string(stand_in_.user) + ", 0)");
  return locked ? Result<void>{} : locked.error();
}

/// Unlike a job account, the stand-in exists on all members, because each of them creates the
/// views.
Result<void> ProgramWriter::create_stand_in() {
  RETURN_IF_ERROR(open());
  ASSIGN_OR_RETURN(const auto root, open_root_session(member_));
  std::string sql = fmt::format("{}CREATE USER {} IDENTIFIED VIA unix_socket ACCOUNT LOCK;\n",
                                kDropAbandonedStandIns, stand_in_.text());
  const Grants grants =
      scan_.runs_programs
          ? import_grants(scan_.findings, fmt::format("{}, EXECUTE, TRIGGER", kLoadPrivileges))
          : grants_on(scan_.findings.databases, "EXECUTE");
  for (const std::string& grant : grants) {
    sql += dump::single_statement("GRANT " + grant + " TO " + stand_in_.text(),
                                  target_.max_allowed_packet);
  }
  has_stand_in_ = true;
  const auto created = root->query(sql, kImportStatementTimeout);
  return created ? Result<void>{} : created.error();
}

Result<void> ProgramWriter::create_provisional(const dump::Program& program) {
  if (!has_stand_in_) {
    RETURN_IF_ERROR(create_stand_in());
  }
  std::vector<std::string> statements{dump::provisional_sql(program, stand_in_)};
  if (program.conditional)
    statements.push_back("SHOW CREATE " + program.type + " " + program.written_name);
  ASSIGN_OR_RETURN(const auto shown, run(program, statements));
  if (program.conditional && !is_provisional_copy(shown)) {
    existing_.insert(program.number);
    return {};
  }
  provisional_.insert(program.number);
  if (program.type != "FUNCTION") return {};
  // A function runs when a view of it is opened, even by root or by another member's applier.
  const auto confined =
      run(program, {"ALTER FUNCTION " + program.written_name + " SQL SECURITY DEFINER"});
  return confined ? Result<void>{} : confined.error();
}

Result<void> ProgramWriter::create_final(dump::Program program) {
  if (!settings_.contains(program.number))
    return Error{Code::Unavailable, "the file has changed since it was scanned"};
  if (provisional_.contains(program.number)) {
    program.replaces = true;
    program.conditional = false;
  }
  // A program keeps the collation that its database had when it was created.
  const std::string& collation = settings_[program.number].database_collation;
  ASSIGN_OR_RETURN(const auto current, run(program, {"SELECT @@collation_database LIMIT 1"}));
  const auto set_collation = [&](const std::string& name) -> Result<void> {
    if (collation.empty() || current == std::vector<SqlRow>{{collation}}) return {};
    const auto altered = run(program, {"ALTER DATABASE COLLATE " + quote_string(name)});
    return altered ? Result<void>{} : altered.error();
  };
  RETURN_IF_ERROR(set_collation(collation));
  if (program.type == "EVENT" && target_.runs_events) {
    RETURN_IF_ERROR(create_disabled_event(program));
  } else if (const auto created = run(program, {dump::program_sql(program)}); !created) {
    return created.error();
  }
  return set_collation(current.empty() ? "" : current.front().front());
}

/// Until it is disabled, the event cannot run because its definer does not exist.
Result<void> ProgramWriter::create_disabled_event(const dump::Program& event) {
  RETURN_IF_ERROR(run(event, {dump::provisional_sql(event, {stand_in_.user, "nowhere"})}));
  const auto disabled = run(event, {dump::disable_event_sql(event)});
  const bool has_expired = !disabled && error_number(disabled.error()) == "1539";
  return disabled || has_expired ? Result<void>{} : disabled.error();
}

Result<std::vector<SqlRow>> ProgramWriter::run(const dump::Program& program,
                                               const std::vector<std::string>& statements) {
  RETURN_IF_ERROR(open());
  const dump::ProgramSettings& settings = settings_[program.number];
  const std::string& database = settings.database.empty() ? program.database : settings.database;
  std::string input = "SET NAMES utf8mb4, sql_mode = '';\n";
  for (const std::string& sql : {"USE " + quote_identifier(database), settings_sql(settings)})
    input += dump::single_statement(sql, target_.max_allowed_packet);
  for (const std::string& sql : statements)
    input += dump::single_statement(sql, target_.max_allowed_packet);
  auto rows = session_->query(input, kImportStatementTimeout);
  if (!rows) session_.reset();  // An error closes the connection.
  return rows;
}

}  // namespace skep::coordinator
