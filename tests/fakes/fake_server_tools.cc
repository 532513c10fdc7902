#include "tests/fakes/fake_server_tools.h"

#include <algorithm>

#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::fakes {

std::optional<agent::ToolResult> run_server_tool(const FakeDocker& docker, const FakeVolume& volume,
                                                 const agent::RunTool& tool) {
  using agent::ToolResult;
  const auto& argv = tool.argv;
  if (contains(argv, "mariadb-upgrade") || contains(argv, "--check-upgrade")) {
    const auto member = docker.containers.find(argv[3]);
    if (member != docker.containers.end() && member->second.is_running()) return ToolResult{};
    return ToolResult{.status = 1, .err = "Error: container is not running"};
  }
  const auto entrypoint = std::ranges::find(argv, "--entrypoint=mariadbd");
  if (entrypoint == argv.end()) return std::nullopt;
  const std::string& image = entrypoint[1];
  if (!docker.is_running() || !docker.images.contains(image))
    return ToolResult{.status = 125, .err = "docker: cannot run " + image};
  const std::string path = split(std::ranges::find(argv, "--volume")[1], ':').front();
  if (contains(volume.text(path).value_or(""), kInvalidOption)) {
    return ToolResult{
        .status = 7,
        .err = "0 [ERROR] mariadbd: unknown variable '" + std::string(kInvalidOption) + "'\n"};
  }
  return ToolResult{.out = "mariadbd  Ver " + protocol::series_of_image(image) + ".1-MariaDB for"};
}

std::optional<FakeProgram::RunResult> reject_server_config(const std::string& config) {
  if (!contains(config, kFatalOption) && !contains(config, kInvalidOption)) return std::nullopt;
  return FakeProgram::RunResult{.exit_code = 67,
                                .log = {"skep-db-start: refused: no position could be recovered"}};
}

std::optional<agent::Rows> answer_preflight(const std::string& statement) {
  agent::Rows answer;
  if (statement == "XA RECOVER") return answer;
  if (!statement.starts_with("SELECT @@innodb_fast_shutdown")) return std::nullopt;
  answer.rows.push_back(std::vector<std::string>{"0", "4096"});
  return answer;
}

}  // namespace skep::fakes
