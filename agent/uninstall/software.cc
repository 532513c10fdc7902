// Removes the packages that Skep installed, and what their removal leaves behind.

#include <algorithm>
#include <array>

#include "agent/reconcilers/host/packages/commands.h"
#include "agent/reconcilers/host/packages/paths.h"
#include "agent/reconcilers/host/packages/removal.h"
#include "agent/uninstall/steps.h"
#include "common/strings.h"

namespace skep::agent::uninstall {
namespace {

constexpr std::array kDockerUnits{"containerd.service", "docker.socket", "docker.service"};

/// The Debian packages whose configuration is deleted too. Purging an arbitrary package from
/// packages.extra could delete its data.
constexpr std::array kPurgeable{"apparmor",   "btrfs-progs",   "containerd", "dmeventd",
                                "docker-cli", "containerd.io", "docker-ce",  "docker.io",
                                "iptables",   "lvm2",          "netbase",    "nftables",
                                "xfsprogs"};

/// Removing docker.io leaves this script, and purging it runs the script to empty the directory.
constexpr const char* kDockerPurgeScript = "/var/lib/docker/nuke-graph-directory.sh";

struct Leftover {
  const char* program;  // The path stays as long as this program is installed.
  const char* path;
};
constexpr std::array kLeftovers{
    Leftover{"dockerd", "/etc/docker/key.json"}, Leftover{"dockerd", "/run/docker"},
    Leftover{"dockerd", "/run/docker.sock"},     Leftover{"containerd", "/opt/containerd"},
    Leftover{"containerd", "/run/containerd"},   Leftover{"containerd", "/var/lib/containerd"}};

/// These are removed only if they are empty.
constexpr std::array kDirectories{"/etc/cni/net.d",
                                  "/etc/cni",
                                  "/etc/containerd",
                                  "/etc/docker",
                                  "/etc/systemd/system/docker.service.d",
                                  "/etc/systemd/system/nftables.service.d",
                                  "/opt/mysql",
                                  "/var/lib/docker"};

/// Returns dpkg's status, such as "installed" or "config-files", of the purgeable packages.
std::map<std::string, std::string> purgeable_packages(Host& host) {
  const auto listed = host.try_run({"dpkg-query", "-W", "-f", "${Package} ${db:Status-Status}\\n"});
  std::map<std::string, std::string> statuses;
  for (const std::string& line : split_lines(listed.value_or(""))) {
    const Strings words = split_fields(line);
    if (words.size() == 2 && std::ranges::count(kPurgeable, words[0]) > 0)
      statuses[words[0]] = words[1];
  }
  return statuses;
}

bool has_docker_group(Host& host) {
  return contains("\n" + host.read("/etc/group").value_or(""), "\ndocker:");
}

/// No package depends on these tools, but the host may need them to boot or to read the kept data.
Strings storage_tools_in_use(Host& host) {
  Strings names;
  if (!is_blank(host.try_run({"vgs", "--noheadings", "-o", "vg_name"}).value_or("")))
    names.insert(names.end(), {"lvm2", "thin-provisioning-tools"});
  const Strings fstab = split_fields(host.read("/etc/fstab").value_or(""));
  if (contains(fstab, "btrfs")) names.emplace_back("btrfs-progs");
  if (contains(fstab, "xfs")) names.emplace_back("xfsprogs");
  return names;
}

}  // namespace

void observe_software(Host& host, Baseline& baseline) {
  for (const Leftover& leftover : kLeftovers) {
    if (host.exists(leftover.path)) baseline.paths.emplace_back(leftover.path);
  }
  for (const char* path : kDirectories) {
    if (host.exists(path)) baseline.paths.emplace_back(path);
  }
  for (const char* name : kDockerUnits) {
    const UnitStatus status = host.unit(name);
    if (status.enabled) baseline.enabled_units.emplace_back(name);
    if (status.active == "active") baseline.active_units.emplace_back(name);
  }
  for (const auto& [name, status] : purgeable_packages(host)) baseline.packages.push_back(name);
  baseline.docker_group = has_docker_group(host);
}

Strings remove_packages(Host& host, const protocol::HostFacts& facts) {
  const auto backend = packages::detect_backend(facts);
  if (!backend) return {};
  host.converge(packages::RemovalReconciler(*backend, storage_tools_in_use(host)));
  return split_lines(host.read(packages::kInstallRecordPath).value_or(""));
}

void remove_leftovers(Host& host, const Baseline& baseline) {
  for (const auto& [name, status] : purgeable_packages(host)) {
    if (status != "config-files" || contains(baseline.packages, name)) continue;
    if (name == "docker.io") {
      host.remove(kDockerPurgeScript);
      if (!host.list("/var/lib/docker").empty()) continue;  // These are the host's own files.
    }
    host.change("remove the configuration of " + name,
                packages::package_tool({"dpkg", "--purge", name}));
  }
  for (const auto& [program, path] : kLeftovers) {
    if (!contains(baseline.paths, path) && !host.has_program(program)) host.remove(path);
  }
  for (const char* path : kDirectories) {
    if (!contains(baseline.paths, path)) host.remove_if_empty(path);
  }
  if (host.has_program("dockerd")) return;
  if (!baseline.docker_group && has_docker_group(host)) host.try_run({"groupdel", "docker"});
  for (const char* name : kDockerUnits) host.try_run({"systemctl", "reset-failed", name});
}

void restore_units(Host& host, const Baseline& baseline) {
  for (const std::string name : kDockerUnits) {
    const UnitStatus status = host.unit(name);
    if (status.load != "loaded") continue;
    if (contains(baseline.enabled_units, name) && !status.enabled)
      host.change("enable " + name, ChangeUnit{.verb = UnitVerb::Enable, .unit = name});
    if (contains(baseline.active_units, name) && status.active != "active")
      host.change("start " + name, ChangeUnit{.verb = UnitVerb::Start, .unit = name});
  }
}

}  // namespace skep::agent::uninstall
