#include "coordinator/remote/sequences.h"

namespace skep::coordinator {

Result<std::vector<std::string>> list_some_sequences(const InContainer& member) {
  constexpr const char* kQuery =
      "SET max_statement_time = 0; SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME)"
      " FROM information_schema.TABLES WHERE TABLE_TYPE = 'SEQUENCE' ORDER BY 1 LIMIT 5";
  ASSIGN_OR_RETURN(const auto session, SqlSession::start(member, Grants{"SELECT ON *.*"}));
  ASSIGN_OR_RETURN(const auto rows, session->query(kQuery));
  std::vector<std::string> names;
  for (const SqlRow& row : rows) names.push_back(row.at(0));
  return names;
}

}  // namespace skep::coordinator
