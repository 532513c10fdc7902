#include "tests/fakes/fake_users.h"

#include "common/strings.h"

namespace skep::fakes {

std::optional<agent::ToolResult> run_user_tool(FakeFiles& files, const agent::RunTool& tool) {
  const std::string& program = tool.argv[0];
  const bool adds = program == "useradd" || program == "groupadd";
  if (!adds && program != "userdel" && program != "groupdel") return std::nullopt;
  const char* path = program.starts_with("user") ? "/etc/passwd" : "/etc/group";
  const std::string prefix = tool.argv.back() + ":x:";
  auto lines = split_lines(files.text(path).value_or(""));
  const bool existed =
      std::erase_if(lines, [&](const std::string& line) { return line.starts_with(prefix); }) > 0;
  if (existed == adds)
    return agent::ToolResult{.status = 1, .err = adds ? "already exists" : "does not exist"};
  if (adds) lines.push_back(prefix + tool.argv[2] + ":");
  files.put(path, join(lines, "\n") + "\n");
  return agent::ToolResult{};
}

}  // namespace skep::fakes
