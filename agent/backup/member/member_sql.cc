#include "agent/backup/member/member_sql.h"

#include "agent/runtime/executor/sql.h"

namespace skep::backup {

Result<std::vector<SqlRow>> run_sql(const std::string& socket, std::vector<std::string> statements,
                                    Duration timeout) {
  auto rows = agent::executor::Sql().run({socket, std::move(statements), timeout});
  if (!rows) return rows.error();
  return std::move(rows->rows);
}

}  // namespace skep::backup
