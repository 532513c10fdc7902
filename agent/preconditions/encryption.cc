// The keys with which the node unlocks its data disk after a reboot.

#include <algorithm>

#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "agent/reconcilers/shared/luks.h"
#include "common/strings.h"

namespace skep::agent::preconditions {
namespace {

enum KeyProbe : std::size_t { ClaimAt, KeyFilesAt, FirstServerAt };

struct KeyStatus {
  bool can_unlock = true;
  std::vector<std::string> failed_servers{};  // With the reason for each.
};

/// A binding to a server that has left the spec is not probed, and is assumed to work.
Result<KeyStatus> read_key_status(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto claim, claim_from_result(results[ClaimAt]));
  if (!claim || !claim->encrypted) return KeyStatus{};
  ASSIGN_OR_RETURN(const auto files, as<DirectoryListing>(results[KeyFilesAt]));
  KeyStatus status;
  std::vector<std::string> failed_urls;
  std::size_t next = FirstServerAt;
  for (const auto& [url, thumbprint] : node.spec.disk.encryption.tang) {
    ASSIGN_OR_RETURN(const auto answer, as<ToolResult>(results[next++]));
    if (answer.status == 0) continue;
    failed_urls.push_back(url);
    status.failed_servers.push_back(url + ": " + first_line(answer.err));
  }
  status.can_unlock = std::ranges::any_of(claim->keys, [&](const DiskKey& key) {
    if (key.kind == DiskKey::Kind::Tang) return !contains(failed_urls, key.url);
    return key.unlocks() && files.names && contains(*files.names, std::to_string(key.slot));
  });
  return status;
}

}  // namespace

Probes probe_disk_keys(const Node& node) {
  const protocol::EncryptionSpec& spec = node.spec.disk.encryption;
  if (spec.mode == protocol::Encryption::None) return {};
  Probes probes{probe_claim(), ListDirectory{luks::kKeyDirectory}};
  for (const auto& [url, thumbprint] : spec.tang)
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
