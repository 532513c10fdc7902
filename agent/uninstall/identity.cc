// Restores the host name and /etc/hosts, and removes the login banner.

#include <algorithm>

#include "agent/reconcilers/host/identity/decide.h"
#include "agent/reconcilers/shared/marked_block.h"
#include "agent/uninstall/steps.h"
#include "common/strings.h"

namespace skep::agent::uninstall {
namespace {

constexpr const char* kHosts = "/etc/hosts";
constexpr const char* kResolvers = "/etc/resolv.conf";
constexpr const char* kBannerDirectory = "/etc/motd.d";
constexpr const char* kStoredName = "/etc/hostname";
constexpr const char* kRunningName = "/proc/sys/kernel/hostname";

/// Removes Skep's block, and puts back the node names that Skep took out of other lines.
std::string restored_hosts(const std::string& current, const std::string& original,
                           const protocol::NodeSpec& spec) {
  identity::Desired nodes{.peers = spec.peers};
  nodes.peers.insert(nodes.peers.end(), spec.removed_peers.begin(), spec.removed_peers.end());
  const std::string others = without_block(current);
  if (others == without_block(identity::desired_hosts(original, nodes))) return original;

  Strings lines = split_lines(others);
  for (const std::string& line : split_lines(original)) {
    const std::string shortened = first_line(identity::without_node_names(line, nodes));
    if (shortened == line || contains(lines, line)) continue;
    if (shortened.empty()) {
      lines.push_back(line);
    } else {
      std::ranges::replace(lines, shortened, line);
    }
  }
  return join(lines, "\n") + "\n";
}

}  // namespace

void observe_identity(Host& host, Baseline& baseline) {
  for (const char* path : {kResolvers, kBannerDirectory}) {
    if (host.exists(path)) baseline.paths.emplace_back(path);
  }
  for (const char* path : {kHosts, kStoredName, kRunningName}) {
    if (const auto text = host.read(path)) baseline.files[path] = *text;
  }
}

void restore_identity(Host& host, const Baseline& baseline, const protocol::NodeSpec& spec) {
  const auto original = [&](const char* path) {
    return baseline.files.contains(path) ? baseline.files.at(path) : "";
  };
  const auto restore = [&](const char* path, const std::string& text) {
    if (text.empty() && !baseline.files.contains(path)) return host.remove(path);
    host.change(std::string("restore ") + path, ReplaceFile{.path = path, .text = text});
  };
  const auto was_renamed = [&](const char* path) {
    const std::string name = spec.node.value + "\n";
    return host.read(path) == name && original(path) != name;
  };
  if (was_renamed(kStoredName)) restore(kStoredName, original(kStoredName));
  if (was_renamed(kRunningName)) {
    host.change("restore the host name",
                RunTool{.argv = {"hostname", first_line(original(kRunningName))}});
  }
  const std::string hosts = host.read(kHosts).value_or("");
  if (contains(hosts, kBlockBegin)) restore(kHosts, restored_hosts(hosts, original(kHosts), spec));
  host.remove(identity::kBannerPath);
  if (!contains(baseline.paths, kBannerDirectory)) host.remove_if_empty(kBannerDirectory);
  // If the host had no resolv.conf, the teardown or NetworkManager leaves one without servers.
  if (!contains(baseline.paths, kResolvers) &&
      !contains(host.read(kResolvers).value_or(""), "nameserver")) {
    host.remove(kResolvers);
  }
}

}  // namespace skep::agent::uninstall
