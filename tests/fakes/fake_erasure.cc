#include "tests/fakes/fake_erasure.h"

#include "common/mountinfo.h"
#include "common/strings.h"

namespace skep::fakes {
namespace {

std::string find_by_name(const FakeFiles& files, const std::string& directory,
                         const std::string& wanted, int depth) {
  std::string found;
  for (const std::string& name : files.list(directory).value_or(std::vector<std::string>{})) {
    const std::string path = directory + "/" + name;
    if (name == wanted) found += path + "\n";
    if (depth > 1) found += find_by_name(files, path, wanted, depth - 1);
  }
  return found;
}

}  // namespace

std::optional<agent::ToolResult> run_erasure_tool(FakeFiles& files, const agent::RunTool& tool) {
  const auto& argv = tool.argv;
  agent::ToolResult result;
  if (argv[0] == "mount" && argv[1] == "--make-rprivate") return result;
  if (argv[0] == "umount" && argv[1] == "--recursive") {
    for (const MountEntry& mount : parse_mountinfo(files.mountinfo())) {
      if ((mount.target + "/").starts_with(argv[2] + "/")) files.unmount(mount.target);
    }
    return result;
  }
  if (argv[0] != "find") return std::nullopt;
  if (contains(argv, "subvolume")) return result;  // The fake's are plain directories.
  if (argv.back() == "ibdata1")
    return agent::ToolResult{.out = find_by_name(files, argv[1], argv.back(), std::stoi(argv[3]))};
  if (!contains(argv, "realpath")) return std::nullopt;
  for (const auto& [path, target] : files.links()) {
    if (path.starts_with(argv[2] + "/")) result.out += target + "\n";
  }
  return result;
}

}  // namespace skep::fakes
