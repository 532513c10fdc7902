#include "agent/tasks/accounts/session.h"

#include <utility>

#include "agent/clients/database.h"
#include "common/reasons/operations.h"

namespace skep::agent::tasks::accounts {
namespace {

/// An account statement waits for any schema change that is running in the cluster.
constexpr Duration kStatementTimeout = 2min;

}  // namespace

RunSql in_session(std::vector<std::string> statements) {
  statements.insert(statements.begin(),
                    {kReplicatedSession,
                     "SET NAMES utf8mb4 COLLATE utf8mb4_bin, sql_mode='NO_AUTO_CREATE_USER', "
                     "sql_quote_show_create=1, max_statement_time=0, foreign_key_checks=0"});
  return {.socket = std::string(database::kSocket),
          .statements = std::move(statements),
          .timeout = kStatementTimeout};
}

RunSql in_job_session(const std::string& query, Grants grants) {
  return {.socket = std::string(database::kSocket),
          .statements = {"SET NAMES utf8mb4, wsrep_sync_wait=1, max_statement_time=0", query},
          .timeout = kStatementTimeout,
          .grants = std::move(grants)};
}

Error statement_failure(const Error& cause) {
  return {Code::Unavailable,
          "cannot apply the databases and users of skep.yaml",
          Reason::AccountsNotApplied,
          {.cause = "A statement failed. The changes before it remain in effect.",
           .evidence = {cause.message},
           .fix = {"If MariaDB rejected a value, correct it in skep.yaml.", "skep up"}}};
}

}  // namespace skep::agent::tasks::accounts
