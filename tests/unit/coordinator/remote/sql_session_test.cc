#include "coordinator/remote/sql_session.h"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>

#include "tests/support/temp_directory.h"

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

TEST(SqlSessionTest, ARowCannotEndTheResults) {
  const auto session =
      session_with(R"(IFS="'" read -r _ end _; echo "table.$end"; sleep 0.1; echo "$end")");
  const auto rows = session->receive().value();
  ASSERT_EQ(rows.size(), 1U);
  EXPECT_THAT(rows[0][0], testing::StartsWith("table.skep"));
}

/// Runs the script of a job account with a client that prints its options, and logs as root.
class JobSessionTest : public testing::Test {
 protected:
  std::unique_ptr<SqlSession> start_job(const std::string& as_root) {
    std::ofstream(directory / "mariadb") << R"(#!/bin/sh
      if [ "$1" = --batch ]; then )" << as_root
                                         << R"(; exit; fi
      cat "${1#*=}"
      while IFS="'" read -r _ text _; do echo "$text"; done)";
    std::filesystem::permissions(directory / "mariadb", std::filesystem::perms::owner_all);
    const auto in_container = [&](std::vector<std::string> argv) {
      argv.insert(argv.begin(), {"env", "PATH=" + directory / "" + ":/usr/bin:/bin"});
      return Result<std::vector<std::string>>(argv);
    };
    return SqlSession::start(in_container, {"SELECT ON `it's`.*"}).value();
  }

  test::TempDirectory directory;
};

TEST_F(JobSessionTest, LogsInWithTheAccountThatRootHasCreated) {
  const auto session =
      start_job(R"(grep -m1 -qF "GRANT SELECT ON \`it''s\`.*" && echo job word; cat)");
  EXPECT_THAT(
      session->receive().value(),
      testing::ElementsAre(SqlRow{"[client]"}, SqlRow{"user=job"}, SqlRow{"password=word"}));
}

TEST_F(JobSessionTest, DoesNotFallBackToRoot) {
  const auto session = start_job("read -r _; echo 'ERROR 1290: refused' >&2");
  EXPECT_THAT(session->query("DO 1").error().message, testing::StartsWith("ERROR 1290: refused"));
}

TEST(SqlSessionTest, EndsAfterATimeout) {
  const auto session = session_with("sleep 60");
  EXPECT_EQ(session->query("DO 1", Duration{1}).error().code, Code::TimedOut);
  EXPECT_EQ(session->query("DO 1").error().code, Code::Unavailable);
}

}  // namespace sql_session_test
}  // namespace skep::coordinator
