#include "coordinator/cli/nodes/sql_session.h"

#include <gmock/gmock.h>

namespace skep::coordinator {
namespace sql_session_test {

std::unique_ptr<SqlSession> session_with(const std::string& client) {
  return SqlSession::start({"sh", "-c", client}).value();
}

TEST(SqlSessionTest, ReturnsTheRowsOfEachQuery) {
  const auto session = session_with(R"(while IFS="'" read -r _ text _; do echo "$text"; done)");
  EXPECT_EQ(session->query("SELECT 'a\tb'").value(), (std::vector<SqlRow>{SqlRow{"a", "b"}}));
  EXPECT_EQ(session->query("SELECT 'c';").value(), std::vector<SqlRow>(1, SqlRow(1, "c")));
}

TEST(SqlSessionTest, ReportsTheErrorWithoutTheStatement) {
  const auto session = session_with("echo secret >&2; echo 'ERROR 1064: syntax' >&2");
  EXPECT_EQ(session->send(std::string(mib(4).count, ' ')).error().message, "ERROR 1064: syntax");
}

TEST(SqlSessionTest, EndsAfterATimeout) {
  const auto session = session_with("sleep 60");
  EXPECT_EQ(session->query("DO 1", Duration{1}).error().code, Code::TimedOut);
  EXPECT_EQ(session->query("DO 1").error().code, Code::Unavailable);
}

}  // namespace sql_session_test
}  // namespace skep::coordinator
