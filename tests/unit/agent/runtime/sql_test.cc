#include "agent/runtime/executor/sql.h"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstring>

#include "tests/support/temp_directory.h"

namespace skep::agent::executor {
namespace sql_test {

/// Creates a socket file without a listener, as a killed server leaves behind.
void create_stale_socket(const std::string& path) {
  const int socket = ::socket(AF_UNIX, SOCK_STREAM, 0);
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  std::strncpy(address.sun_path, path.c_str(), sizeof address.sun_path - 1);
  ASSERT_EQ(::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
  ::close(socket);
}

TEST(SqlTest, ReportsNotFoundIfNoServerIsListening) {
  const test::TempDirectory directory;
  const std::string path = directory / "mysqld.sock";
  const RunSql query{.socket = path, .statements = {"SELECT 1"}, .timeout = Duration(1'000)};
  Sql sql;
  for (const char* what : {"no file", "stale socket"}) {
    SCOPED_TRACE(what);
    const auto rows = sql.run(query);
    ASSERT_FALSE(rows);
    EXPECT_EQ(rows.error().code, Code::NotFound) << rows.error().message;
    if (std::string(what) == "no file") create_stale_socket(path);
  }
}

}  // namespace sql_test
}  // namespace skep::agent::executor
