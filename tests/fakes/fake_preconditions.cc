#include "tests/fakes/fake_preconditions.h"

#include "common/strings.h"

namespace skep::fakes {

std::optional<agent::ToolResult> answer_precondition(const agent::RunTool& tool) {
  using agent::ToolResult;
  const auto& argv = tool.argv;
  if (argv[0] == "iptables") {
    if (!contains(argv, "nat")) return ToolResult{.out = "-A FORWARD -o docker0 -j DOCKER\n"};
    return ToolResult{.out =
                          "-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER\n"
                          "-A POSTROUTING -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE\n"};
  }
  if (argv[0] == "stat" && argv[1] == "--dereference")
    return ToolResult{.out = argv[3] + " -rwxr-xr-x\n" + argv[4] + " -rwxr-xr-x\n"};
  if (argv[0] == "stat" && argv[1] == "--file-system")
    return ToolResult{.out = "500000 4096 0 0 " + argv[3] + "\n"};
  const bool finds = argv[0] == "find" && (argv.back() == "-writable" || contains(argv, "-printf"));
  const bool dials = argv.back().ends_with(":4567");
  if (finds || dials || contains(argv, "try-key-file")) return ToolResult{};
  return std::nullopt;
}

std::optional<agent::Rows> answer_precondition(const agent::RunSql& sql) {
  const std::string& last = sql.statements.back();
  agent::Rows result;
  if (last.starts_with("SELECT CASE WHEN Priv")) {
    result.rows.push_back({""});
  } else if (last.starts_with("SELECT @@max_connections,")) {
    result.rows.push_back({"500", "", "0", "", "", "", "", "", ""});
  } else if (last.starts_with("SELECT @seqno")) {
    result.rows.push_back({"0", "0", "0", "0", "11.8"});
  } else if (!last.starts_with("SELECT BINARY name") && !last.starts_with("SELECT name, COUNT") &&
             !last.ends_with("GLOBAL_VALUE_ORIGIN = 'SQL'")) {
    return std::nullopt;
  }
  return result;
}

}  // namespace skep::fakes
