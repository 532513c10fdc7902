// The target for an operator's my.cnf.

#include <algorithm>

#include "common/check.h"
#include "coordinator/options/my_cnf.h"
#include "coordinator/options/resolve.h"
#include "tests/fuzz/targets/targets.h"

namespace skep::fuzz {
namespace {

constexpr const char* kOptionFile = R"(# A comment
[client]
port = 3306
[mysqld]
max-connections = 500  # Another
skip-name-resolve
loose_innodb_io_capacity=2K
init_connect = "SET @a = 'x\ty'"
[mariadb-11.8]
innodb_buffer_pool_size = 1G
[galera]
wsrep_provider_options = 'gcache.size=1G; evs.suspect_timeout=PT10S'
!includedir conf.d
)";

bool read_options(std::string_view text) {
  const options::FileSource files{
      .read = [text](const std::string& path) -> Result<std::string> {
        return std::string(path.ends_with("my.cnf") ? text : "[server]\nslow_query_log\n");
      },
      .list = [](const std::string&) -> Result<std::vector<std::string>> {
        return std::vector<std::string>{"extra.cnf"};
      }};
  const auto file = options::read_option_file("/etc/my.cnf", "11.8", files);
  if (!file) return false;
  const options::Resolved resolved = options::resolve(file->options, {});
  if (std::ranges::count(resolved.findings, options::Level::Error, &options::Finding::level) > 0)
    return false;
  for (const std::string& line : resolved.lines) {
    CHECK(line.find('\n') == std::string::npos, "an option has a second line");
    CHECK(!line.starts_with('!') && !line.starts_with('['), "an option became a directive");
  }
  return resolved.lines != options::resolve({}, {}).lines;
}

}  // namespace

Target option_file() {
  return {{kOptionFile}, read_options};
}

}  // namespace skep::fuzz
