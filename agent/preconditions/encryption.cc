// The keys with which the node unlocks its data disk after a reboot.

#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "agent/reconcilers/shared/luks.h"
#include "common/strings.h"

namespace skep::agent::preconditions {
namespace {

enum KeyProbe : std::size_t { KeyFilesAt, FirstBindingAt };

struct KeyStatus {
  bool can_unlock = false;
  std::vector<std::string> failed_servers{};  // With the reason for each.
};

/// Judges the keys that the disk has, whatever the spec says. It stays bound to its old servers
/// until it has all new keys, or for good if the operator has removed disks.encryption.
Result<KeyStatus> read_key_status(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto files, as<DirectoryListing>(results[KeyFilesAt]));
  KeyStatus status;
  std::size_t next = FirstBindingAt;
  for (const DiskKey& key : node.claim->keys) {
    bool works = key.kind == DiskKey::Kind::File && files.names &&
                 contains(*files.names, std::to_string(key.slot));
    if (key.kind == DiskKey::Kind::Tang) {
      const auto answer = as<ToolResult>(results[next++]);
      works = answer && answer->status == 0;
      if (!works)
        status.failed_servers.push_back(
            key.url + ": " + (answer ? first_line(answer->err) : answer.error().message));
    }
    status.can_unlock = status.can_unlock || works;
  }
  return status;
}

constexpr const char* kBindAgain = "skep rotate disk-keys  # if a server is up, but has lost a key";

}  // namespace

Probes probe_disk_keys(const Node& node) {
  if (node.claim == nullptr || node.claim->keys.empty()) return {};
  Probes probes{ListDirectory{luks::kKeyDirectory}};
  for (const DiskKey& key : node.claim->keys) {
    if (key.kind == DiskKey::Kind::Tang)
      probes.emplace_back(luks::probe_unlocking(*node.claim, key));
  }
  return probes;
}

Finding check_disk_keys(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto status, read_key_status(node, results));
  if (status.can_unlock) return std::nullopt;
  return Problem{
      .message = "no key is available with which to unlock the data disk",
      .explanation = {.cause = "The node keeps serving, but would stay locked after a "
                               "reboot or a power cut.",
                      .evidence = status.failed_servers,
                      .fix = {"Start a Tang server, if the disk is bound to any.", kBindAgain,
                              "skep up  # replaces a key file that is lost"}}};
}

Finding check_tang_servers(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto status, read_key_status(node, results));
  if (!status.can_unlock || status.failed_servers.empty()) return std::nullopt;
  return Problem{.message = "no key from " + plural(status.failed_servers.size(), "Tang server"),
                 .explanation = {.cause = "The server is down, or has lost a key of its own. "
                                          "Another key still unlocks the disk.",
                                 .evidence = status.failed_servers,
                                 .fix = {"Start the server, or correct disks.tang in skep.yaml "
                                         "and run `skep up`.",
                                         kBindAgain}}};
}

}  // namespace skep::agent::preconditions
