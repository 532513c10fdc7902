// The keys with which the node unlocks its data disk after a reboot.

#include <algorithm>
#include <set>
#include <utility>

#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "agent/reconcilers/shared/luks.h"
#include "common/strings.h"

namespace skep::agent::preconditions {
namespace {

enum KeyProbe : std::size_t { KeyFilesAt, FirstServerAt };

using TangServer = std::pair<std::string, std::string>;  // The URL and the thumbprint.

struct KeyStatus {
  bool can_unlock = true;
  std::vector<std::string> failed_servers{};  // With the reason for each.
};

/// The disk stays bound to its old servers until it has all new keys, or for good if the operator
/// has removed disks.encryption.
std::set<TangServer> servers_to_probe(const Node& node) {
  const auto& configured = node.spec.disk.encryption.tang;
  std::set<TangServer> servers(configured.begin(), configured.end());
  for (const DiskKey& key : node.disk_keys) {
    if (key.kind == DiskKey::Kind::Tang) servers.emplace(key.url, key.thumbprint);
  }
  return servers;
}

Result<KeyStatus> read_key_status(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto files, as<DirectoryListing>(results[KeyFilesAt]));
  KeyStatus status;
  std::set<TangServer> working;
  std::size_t next = FirstServerAt;
  for (const TangServer& server : servers_to_probe(node)) {
    ASSIGN_OR_RETURN(const auto answer, as<ToolResult>(results[next++]));
    if (answer.status == 0) {
      working.insert(server);
    } else {
      status.failed_servers.push_back(server.first + ": " + first_line(answer.err));
    }
  }
  status.can_unlock = std::ranges::any_of(node.disk_keys, [&](const DiskKey& key) {
    if (key.kind == DiskKey::Kind::Tang) return working.contains({key.url, key.thumbprint});
    return key.unlocks() && files.names && contains(*files.names, std::to_string(key.slot));
  });
  return status;
}

}  // namespace

Probes probe_disk_keys(const Node& node) {
  if (node.disk_keys.empty()) return {};
  Probes probes{ListDirectory{luks::kKeyDirectory}};
  for (const auto& [url, thumbprint] : servers_to_probe(node))
    probes.emplace_back(luks::probe_server(url, thumbprint));
  return probes;
}

Finding check_disk_keys(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto status, read_key_status(node, results));
  if (status.can_unlock) return std::nullopt;
  return Problem{.message = "no key is available with which to unlock the data disk",
                 .explanation = {.cause = "The node keeps serving, but would stay locked after a "
                                          "reboot or a power cut.",
                                 .evidence = status.failed_servers,
                                 .fix = {"Start a Tang server, if the disk is bound to any.",
                                         "skep up  # replaces a key file that is lost"}}};
}

Finding check_tang_servers(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto status, read_key_status(node, results));
  if (!status.can_unlock || status.failed_servers.empty()) return std::nullopt;
  return Problem{.message = "no key from " + plural(status.failed_servers.size(), "Tang server"),
                 .explanation = {.cause = "The server is down, or has lost the key with that "
                                          "thumbprint. Another key still unlocks the disk.",
                                 .evidence = status.failed_servers,
                                 .fix = {"Start the server, or correct disks.tang in skep.yaml "
                                         "and run `skep up`."}}};
}

}  // namespace skep::agent::preconditions
