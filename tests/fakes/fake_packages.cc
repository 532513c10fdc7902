#include "tests/fakes/fake_packages.h"

#include <algorithm>

namespace skep::fakes {
namespace {

using agent::RunTool;
using agent::ToolResult;

constexpr const char* kJournal = "/var/lib/dpkg/updates/0001";
constexpr const char* kHalfRemoved = "rH ";
constexpr const char* kStamp = "/var/lib/skep/package-list";

struct PackageInfo {
  std::vector<std::string> dependencies;
  std::vector<std::string> programs;
};

const PackageInfo& package_info(const std::string& name) {
  static const std::map<std::string, PackageInfo> kKnown{
      {"docker.io", {{"containerd", "runc"}, {"dockerd", "docker"}}},
      {"docker-compose", {{"docker.io"}, {}}},
      {"docker-ce", {{"iptables-nft"}, {"dockerd", "docker"}}},
      {"iptables-nft", {{}, {"iptables"}}},
      {"iptables", {{}, {"iptables"}}},
      {"lvm2", {{}, {"lvm"}}},
      {"fdisk", {{}, {"sfdisk"}}},
      {"util-linux", {{}, {"sfdisk"}}},
      {"btrfs-progs", {{}, {"mkfs.btrfs"}}},
      {"xfsprogs", {{}, {"mkfs.xfs"}}},
  };
  static const PackageInfo kNothing;
  const auto found = kKnown.find(name);
  return found == kKnown.end() ? kNothing : found->second;
}

bool has_argument(const std::vector<std::string>& argv, const std::string& word) {
  return std::find(argv.begin(), argv.end(), word) != argv.end();
}

std::vector<std::string> names_after(const std::vector<std::string>& argv,
                                     const std::string& word) {
  std::vector<std::string> names;
  const auto found = std::find(argv.begin(), argv.end(), word);
  for (auto name = found; name != argv.end(); ++name) {
    if (name != found && !name->starts_with("-")) names.push_back(*name);
  }
  return names;
}

}  // namespace

FakePackages::FakePackages(FakeFiles& files) : files_(files) {
  states["dpkg"] = "ii ";
  states["util-linux"] = "ii ";
  files_.make_directory("/var/lib/dpkg/updates");
}

bool FakePackages::is_mutating(const RunTool& tool) {
  static const std::set<std::string> kChanges{"dpkg", "apt-get", "apt-mark", "dnf", "yum"};
  if (tool.argv[0] == "rpm") return tool.argv[1] == "--erase";
  return kChanges.contains(tool.argv[0]) && tool.argv[1] != "list" && tool.argv[1] != "--simulate";
}

void FakePackages::install(const std::string& name) {
  for (const auto& needed : package_info(name).dependencies) install(needed);
  std::string& state = states[name];
  state = state.starts_with("h") ? "hi " : "ii ";
  for (const auto& program : package_info(name).programs) files_.put("/usr/sbin/" + program, "ELF");
  if (installed) installed(name);
}

void FakePackages::leave_unpacked(const std::vector<std::string>& names) {
  if (names.empty()) return;
  states[names.front()] = "iU ";
  files_.put(kJournal, "Package: " + names.front());
}

ToolResult FakePackages::configure() {
  files_.remove(kJournal);
  std::erase_if(states, [](const auto& entry) { return entry.second == kHalfRemoved; });
  for (auto& [name, state] : states) {
    if (state[1] == 'U' || state[1] == 'F') install(name);
  }
  return {};
}

ToolResult FakePackages::apt_get(const RunTool& tool, bool interrupted) {
  const auto& argv = tool.argv;
  if (has_argument(argv, "update")) {
    if (repository_down) return {.status = 100, .err = "E: Failed to fetch: connection refused\n"};
    if (interrupted) return {};
    has_lists = true;
    files_.put(kStamp, "");
    return {};
  }
  if (files_.text(kJournal)) {
    return {.status = 100, .err = "E: dpkg was interrupted, you must manually run dpkg\n"};
  }
  if (has_argument(argv, "--fix-broken")) {
    if (!interrupted) (void)configure();
    if (!interrupted && has_argument(argv, "upgrade")) ++upgrades;
    return {};
  }
  const auto names = names_after(argv, "install");
  if (repository_down) return {.status = 100, .err = "E: Failed to fetch: connection refused\n"};
  for (const auto& name : names) {
    if (unknown.contains(name) || !has_lists) {
      return {.status = 100, .err = "E: Unable to locate package " + name + "\n"};
    }
  }
  if (interrupted) {
    leave_unpacked(names);
    return {};
  }
  const auto initramfs = files_.text("/etc/initramfs-tools/update-initramfs.conf");
  if (initramfs && initramfs->find("update_initramfs=yes") != std::string::npos)
    ++initramfs_updates;
  for (const auto& name : names) install(name);
  return {};
}

ToolResult FakePackages::rpm_query(const std::vector<std::string>& argv) const {
  ToolResult result;
  for (auto name = argv.begin() + 4; name != argv.end(); ++name) {
    const bool present = states.contains(*name);
    result.out += present ? *name + "\n" : "package " + *name + " is not installed\n";
    result.status += present ? 0 : 1;
  }
  return result;
}

ToolResult FakePackages::remove(const std::vector<std::string>& argv, bool interrupted) {
  const std::string& name = argv.back();
  if (!states.contains(name)) {
    if (rpm) return {.status = 1, .err = "error: package " + name + " is not installed\n"};
    return {.err =
                "dpkg: warning: ignoring request to remove " + name + " which isn't installed\n"};
  }
  if (multiple_versions.contains(name)) {
    return {.status = 1, .err = "error: \"" + name + "\" specifies multiple packages:\n"};
  }
  for (const auto& other : states) {
    if (!has_argument(package_info(other.first).dependencies, name)) continue;
    return {.status = 1,
            .err = rpm ? "error: Failed dependencies:\n"
                       : "dpkg: dependency problems prevent removal of " + name + ":\n"};
  }
  if (has_argument(argv, "--simulate") || has_argument(argv, "--test")) return {};
  if (interrupted) {
    states[name] = kHalfRemoved;
    return {};
  }
  states.erase(name);
  for (const auto& program : package_info(name).programs) files_.remove("/usr/sbin/" + program);
  if (removed) removed(name);
  return {};
}

std::optional<ToolResult> FakePackages::run(const RunTool& tool, bool interrupted) {
  const auto& argv = tool.argv;
  if (unreadable && argv[0] == "rpm") {
    return ToolResult{.status = 1,
                      .out = "package " + argv.back() + " is not installed\n",
                      .err = "error: cannot open Packages database in /var/lib/rpm\n"};
  }
  if (argv[0] == (rpm ? "rpm" : "dpkg") && has_argument(argv, rpm ? "--erase" : "--remove")) {
    return remove(argv, interrupted);
  }
  if (rpm && argv[0] == "rpm") return rpm_query(argv);
  if (rpm && (argv[0] == "dnf" || argv[0] == "yum")) {
    if (argv[1] == "list") return ToolResult{.status = docker_available ? 0 : 1};
    if (!interrupted) {
      if (argv[1] == "upgrade" || argv[1] == "update") ++upgrades;
      for (const auto& name : names_after(argv, "install")) install(name);
    }
    return ToolResult{};
  }
  if (rpm) return std::nullopt;
  if (argv[0] == "dpkg-query") {
    ToolResult result;
    for (const auto& [name, state] : states) result.out += state + "|" + name + "\n";
    return result;
  }
  if (argv[0] == "dpkg") return interrupted ? ToolResult{} : configure();
  if (argv[0] == "apt-get") return apt_get(tool, interrupted);
  if (argv[0] == "apt-mark") {
    for (const auto& name : names_after(argv, "hold")) {
      if (const auto found = states.find(name); found != states.end() && !interrupted) {
        found->second[0] = 'h';
      }
    }
    return ToolResult{};
  }
  if (argv[0] == "find") {
    if (!files_.text(argv[1])) return ToolResult{.status = 1, .err = "find: no such file\n"};
    return ToolResult{.out = argv[1] + "\n"};
  }
  return std::nullopt;
}

std::string FakePackages::durable_state() const {
  std::string out;
  for (const auto& [name, state] : states) out += state + name + "\n";
  return out;
}

}  // namespace skep::fakes
