#include "coordinator/import/live/member.h"

#include <utility>

#include "common/processes.h"
#include "common/reasons/commands.h"
#include "common/strings.h"

namespace skep::coordinator::live_import {
namespace {

constexpr Bytes kMaxDumpSize = mib(256);
constexpr Duration kPingTimeout{5'000};

// This must also work on MySQL, so that the compatibility check can explain the problem.
constexpr const char* kSettings = R"(
SET SESSION sql_mode = '', time_zone = '+00:00', autocommit = 1, sql_big_selects = 1,
  sql_select_limit = 18446744073709551615, wait_timeout = 604800, net_write_timeout = 3600
  /*M!100300 , max_statement_time = 0, idle_transaction_timeout = 0,
  idle_readonly_transaction_timeout = 0 */;
SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ;
)";

// Standard input starts with an option file and a CA, each followed by NUL. The client reads its
// options from a pipe, so the password is in no argument, environment variable or file.
constexpr const char* kLoginScript = R"sh(
set -e
IFS= read -rd '' options
IFS= read -rd '' ca
if [ -n "$ca" ]; then
  file=$(mktemp)
  printf %s "$ca" > "$file"
  chmod 644 "$file"
  mv -T "$file" "$1"
fi
exec "$2" --defaults-file=<(printf %s "$options") "${@:3}"
)sh";

Argv appended(Argv first, const Argv& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

Argv with_login(const Argv& client) {
  return appended({"bash", "-c", kLoginScript, "skep", kSourceCaPath}, client);
}

std::string login_input(const Source& source) {
  return client_option_file(source).reveal() + '\0' + source.ca + '\0';
}

Result<Session> start_client(const Member& member, const Argv& client, const std::string& input) {
  ASSIGN_OR_RETURN(const auto argv,
                   member.in_container(appended(client, SqlSession::client_options())));
  ASSIGN_OR_RETURN(auto session, SqlSession::start(argv));
  RETURN_IF_ERROR(session->query(input));
  return session;
}

}  // namespace

std::string as_one_statement(const std::string& sql) {
  return "DELIMITER //\n" + sql + "//\nDELIMITER ;\n";
}

Result<Session> Member::connect() const {
  return start_client(*this, {"mariadb", "--user=root", "--default-character-set=utf8mb4"},
                      std::string(kSettings) + "SET wsrep_sync_wait = 1");
}

Result<Session> Member::connect_as(const Grants& grants) const {
  ASSIGN_OR_RETURN(auto session, SqlSession::start(in_container, grants));
  // init_connect may have changed the character set.
  RETURN_IF_ERROR(
      session->query(std::string(kSettings) + "SET NAMES utf8mb4, wsrep_sync_wait = 1"));
  return session;
}

Result<SqlSession*> Member::shared_session() const {
  // An error has ended it, or the member has restarted.
  if (*kept_session && !(*kept_session)->query("DO 0", kPingTimeout)) kept_session->reset();
  if (!*kept_session) {
    ASSIGN_OR_RETURN(*kept_session, connect());
  }
  return kept_session->get();
}

Result<std::vector<SqlRow>> Member::query(const std::string& statements, Duration timeout) const {
  auto session = shared_session();
  if (!session) return std::move(session).error().within(name.value);
  auto rows = (*session)->query(statements, timeout);
  if (!rows) return std::move(rows).error().within(name.value);
  return rows;
}

Result<void> Member::execute(const std::string& statements, Duration timeout) const {
  RETURN_IF_ERROR(query(statements, timeout));
  return {};
}

Result<Session> Member::connect_to(const Source& source) const {
  auto session = start_client(*this, with_login({"mariadb", "--quick", "--connect-timeout=10"}),
                              login_input(source) + kSettings);
  if (session) return session;
  const std::string& message = session.error().message;
  const bool denied = contains(message, "1045 ") || contains(message, "1130 ");
  return Error{denied ? Code::Denied : Code::Unavailable,
               name.value + " cannot log in to " + source.url(),
               Reason::ImportSourceUnreachable,
               {.evidence = {message},
                .fix = {denied ? "Check the password, and that the account allows all nodes."
                               : "Check the source's address, bind_address and firewall. With "
                                 "--ca-file, its certificate must name " +
                                     source.host + "."}}};
}

Result<std::string> Member::dump_from(const Source& source, const Argv& arguments) const {
  ASSIGN_OR_RETURN(auto argv, in_container(appended(
                                  with_login({"mariadb-dump", "--skip-lock-tables"}), arguments)));
  ASSIGN_OR_RETURN(auto result, skep::run({.argv = std::move(argv),
                                           .input = login_input(source),
                                           .inherit_environment = true,
                                           .timeout = kLongTimeout,
                                           .max_output = {2 * kMaxDumpSize.count}}));
  if (result.status != 0) {
    return Error{Code::Unavailable,
                 "cannot read the source's definitions; nothing was changed",
                 Reason::ImportFailed,
                 {.evidence = split_lines(result.err),
                  .fix = {"If a view is named, repair or drop it on the source.",
                          "If it calls a function, GRANT EXECUTE ON *.* to the account."}}};
  }
  if (result.out.size() > kMaxDumpSize.count)
    return Error{Code::Unavailable, "the definitions exceed " + format_bytes(kMaxDumpSize)};
  return std::move(result.out);
}

}  // namespace skep::coordinator::live_import
