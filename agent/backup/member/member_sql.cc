#include "agent/backup/member/member_sql.h"

#include "agent/runtime/executor/sql.h"
#include "common/log.h"
#include "common/reasons/galera.h"

namespace skep::backup {

Result<std::vector<SqlRow>> run_sql(const std::string& socket, std::vector<std::string> statements,
                                    Duration timeout) {
  ASSIGN_OR_RETURN(auto rows, agent::executor::Sql().run({socket, std::move(statements), timeout}));
  return std::move(rows.rows);
}

Result<void> ensure_own_table(const std::string& socket, const agent::OwnTable& table) {
  auto done = run_sql(socket, {agent::kOwnTableSession, agent::check_table(table)});
  if (!done && done.error().reason == Reason::SqlTableMissing) {
    log::info("creating_table", {{"table", std::string(table.name)}});
    std::vector<std::string> statements = agent::repair_table(table);
    statements.insert(statements.begin(), agent::kOwnTableSession);
    done = run_sql(socket, std::move(statements));
  }
  return done ? Result<void>{} : done.error();
}

}  // namespace skep::backup
