#include "tests/fakes/fake_packages.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::fakes {
namespace {

using agent::RunTool;
using agent::ToolResult;

constexpr const char* kJournal = "/var/lib/dpkg/updates/0001";
constexpr const char* kHalfRemoved = "rH ";
constexpr const char* kStamp = "/var/lib/skep/package-list";
constexpr const char* kDockerRepository = "/etc/yum.repos.d/skep-docker.repo";
constexpr const char* kDockerKey = "gpg-pubkey-621e9f35-58adea78";

struct PackageInfo {
  std::vector<std::string> dependencies;
  std::vector<std::string> programs;
};

const PackageInfo& package_info(const std::string& name) {
  static const std::map<std::string, PackageInfo> kKnown{
      {"docker.io", {{"containerd", "runc"}, {"dockerd", "docker"}}},
      {"docker-compose", {{"docker.io"}, {}}},
      {"docker-ce", {{"containerd.io", "iptables-nft"}, {"dockerd", "docker"}}},
      {"iptables-nft", {{}, {"iptables"}}},
      {"iptables", {{}, {"iptables"}}},
      {"iproute", {{}, {"ip"}}},
      {"iproute2", {{}, {"ip"}}},
      {"nftables", {{}, {"nft"}}},
      {"lvm2", {{}, {"lvm"}}},
      {"fdisk", {{}, {"sfdisk"}}},
      {"util-linux", {{}, {"sfdisk"}}},
      {"btrfs-progs", {{}, {"mkfs.btrfs"}}},
      {"e2fsprogs", {{}, {"mkfs.ext4"}}},
      {"thin-provisioning-tools", {{}, {"thin_check"}}},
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

/// Splits "docker-ce-27.*" or "docker.io=27[.+~-]**" into the name and "27.".
std::pair<std::string, std::string> name_and_version(const std::string& argument) {
  const std::size_t digit = argument.find_first_of("0123456789");
  if (!argument.starts_with("docker") || digit == std::string::npos) return {argument, ""};
  return {trim(argument.substr(0, digit), "-=*:"), trim(argument.substr(digit), "[.+~-]*") + "."};
}

}  // namespace

FakePackages::FakePackages(FakeFiles& files) : files_(files) {
  states["dpkg"] = "ii ";
  states["util-linux"] = "ii ";
  install("iproute2");
  files_.make_directory("/var/lib/dpkg/updates");
}

bool FakePackages::is_mutating(const RunTool& tool) {
  static const std::set<std::string> kChanges{"dpkg", "apt-get", "apt-mark", "dnf", "yum"};
  if (tool.argv[0] == "modprobe") return true;
  if (has_argument(tool.argv, "--assumeno")) return false;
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
  if (repository_down) return {.status = 100, .err = "E: Failed to fetch: connection refused\n"};
  return transact(argv, interrupted);
}

ToolResult FakePackages::dnf(const std::vector<std::string>& argv, bool interrupted) {
  if (repository_down)
    return {.status = 1, .err = "Error: Failed to download metadata for repo 'baseos'\n"};
  if (argv[1] == "list") return list_versions("docker-ce");
  if (argv[1] != "upgrade") return transact(argv, interrupted);
  if (!install_error.empty()) return {.status = 1, .err = install_error};
  if (!interrupted) ++upgrades;
  return {};
}

std::string FakePackages::offered_version(const std::string& name,
                                          const std::string& prefix) const {
  if (unknown.contains(name) || (!rpm && !has_lists)) return "";
  if (!name.starts_with("docker")) return "1.0";
  if (rpm && !docker_available && !files_.text(kDockerRepository)) return "";
  std::string newest;
  for (const std::string& version : docker_versions) {
    if ((version + ".").starts_with(prefix)) newest = version;
  }
  return newest;
}

std::string FakePackages::version_of(const std::string& name) const {
  return name.starts_with("docker") ? docker_version + "-1" : "1.0-1";
}

ToolResult FakePackages::list_versions(const std::string& name) const {
  if (offered_version(name, "").empty()) return {.status = rpm ? 1 : 0};
  ToolResult result;
  for (const std::string& version : docker_versions)
    result.out += name + (rpm ? ".x86_64  3:" : " | ") + version + "-1  stable\n";
  return result;
}

ToolResult FakePackages::preview(std::vector<std::string> names) const {
  std::string rows;
  for (std::size_t i = 0; i < names.size(); ++i) {
    rows += (rpm ? " " : "Inst ") + names[i] + " 1.0-1\n";
    for (const auto& needed : package_info(names[i]).dependencies) {
      if (!states.contains(needed)) names.push_back(needed);
    }
  }
  if (!rpm) return {.out = rows};
  return {1, "Installing:\n" + rows + "\nTransaction Summary\n", "Operation aborted.\n"};
}

ToolResult FakePackages::transact(const std::vector<std::string>& argv, bool interrupted) {
  std::vector<std::string> names;
  std::string new_docker_version = docker_version;
  const char* verb = has_argument(argv, "downgrade") ? "downgrade" : "install";
  for (const auto& argument : names_after(argv, verb)) {
    const auto [name, prefix] = name_and_version(argument);
    const std::string version = offered_version(name, prefix);
    if (version.empty() && rpm) return {1, "No match for argument: " + argument + "\n", ""};
    if (version.empty()) return {100, "", "E: Unable to locate package " + name + "\n"};
    if (name.starts_with("docker")) new_docker_version = version;
    names.push_back(name);
  }
  if (argv[1] == "--simulate" || argv[1] == "--assumeno") return preview(names);
  if (!install_error.empty()) return {.status = 1, .err = install_error};
  if (has_argument(argv, "--downloadonly") || has_argument(argv, "--download-only")) return {};
  if (rpm && files_.text(kDockerRepository)) states[kDockerKey] = "ii ";
  if (rpm && interrupted) return {};
  docker_version = new_docker_version;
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
  if (has_argument(argv, "--all")) {
    for (const auto& [name, state] : states) {
      result.out += name == kDockerKey ? "gpg-pubkey|621e9f35-58adea78|(none)\n"
                                       : name + "|" + version_of(name) + "|x86_64\n";
    }
    return result;
  }
  for (const auto& name : names_after(argv, "--whatprovides")) {
    const bool present = states.contains(name) || states.contains(name + "-enhanced");
    result.out += (present ? "" : "no package provides ") + name + "\n";
  }
  return result;
}

ToolResult FakePackages::remove(const std::vector<std::string>& argv, bool interrupted) {
  const auto names = names_after(argv, rpm ? "--erase" : "--remove");
  for (const std::string& name : names) {
    if (!states.contains(name)) {
      if (rpm) return {.status = 1, .err = "error: package " + name + " is not installed\n"};
      return {.err =
                  "dpkg: warning: ignoring request to remove " + name + " which isn't installed\n"};
    }
    if (multiple_versions.contains(name)) {
      return {.status = 1, .err = "error: \"" + name + "\" specifies multiple packages:\n"};
    }
    for (const auto& [other, state] : states) {
      if (has_argument(names, other) || !has_argument(package_info(other).dependencies, name))
        continue;
      return {.status = 1,
              .err = rpm ? "error: Failed dependencies:\n"
                         : "dpkg: dependency problems prevent removal of " + name + ":\n"};
    }
  }
  if (has_argument(argv, "--simulate") || has_argument(argv, "--test")) return {};
  if (interrupted) {
    states[names.front()] = kHalfRemoved;
    return {};
  }
  for (const std::string& name : names) {
    states.erase(name);
    for (const auto& program : package_info(name).programs) files_.remove("/usr/sbin/" + program);
    if (removed) removed(name);
  }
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
  if (rpm && (argv[0] == "dnf" || argv[0] == "yum")) return dnf(argv, interrupted);
  if (argv[0] == "modprobe") return ToolResult{};
  if (rpm) return std::nullopt;
  if (argv[0] == "apt-cache") return list_versions(argv.back());
  if (argv[0] == "/usr/lib/apt/apt-helper") {
    files_.put(argv.back(), "key from " + argv[2]);
    return ToolResult{};
  }
  if (argv[0] == "dpkg-query") {
    ToolResult result;
    for (const auto& [name, state] : states)
      result.out += state + "|" + name + "|" + version_of(name) + "\n";
    return result;
  }
  if (argv[0] == "dpkg") return interrupted ? ToolResult{} : configure();
  if (argv[0] == "apt-get") return apt_get(tool, interrupted);
  if (argv[0] == "apt-mark") {
    for (const auto& name : names_after(argv, argv[1])) {
      if (const auto found = states.find(name); found != states.end() && !interrupted) {
        found->second[0] = argv[1] == "hold" ? 'h' : 'i';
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
