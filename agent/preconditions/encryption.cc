// The keys with which the node unlocks its data disk after a reboot.

#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "agent/reconcilers/shared/luks.h"
#include "common/strings.h"

namespace skep::agent::preconditions {
namespace {

enum KeyProbe : std::size_t { KeyFilesAt, FirstKeyAt };

struct KeyStatus {
  bool can_unlock = false;
  std::vector<std::string> failed_servers{};  // With the reason for each.
  std::vector<std::string> damaged_files{};   // Likewise.
};

/// Judges the keys that the disk has, whatever the spec says. It stays bound to its old servers
/// until it has all new keys, or for good if the operator has removed disks.encryption.
Result<KeyStatus> read_key_status(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto files, as<DirectoryListing>(results[KeyFilesAt]));
  KeyStatus status;
  std::size_t next = FirstKeyAt;
  for (const DiskKey& key : node.claim->keys) {
    if (!key.unlocks()) continue;
    const auto answer = as<ToolResult>(results[next++]);
    const std::string error = answer ? first_line(answer->err) : answer.error().message;
    if (answer && answer->status == 0) {
      status.can_unlock = true;
    } else if (key.kind == DiskKey::Kind::Tang) {
      status.failed_servers.push_back(key.url + ": " + error);
    } else if (files.names && contains(*files.names, std::to_string(key.slot))) {
      status.damaged_files.push_back(luks::key_path(key.slot) + ": " + error);
    }
  }
  return status;
}

constexpr const char* kWouldStayLocked =
    "The node keeps serving, but would stay locked after a reboot or a power cut.";
constexpr const char* kBindAgain = "skep rotate disk-keys  # if a server is up, but has lost a key";

}  // namespace

Probes probe_disk_keys(const Node& node) {
  if (node.claim == nullptr || node.claim->keys.empty()) return {};
  Probes probes{ListDirectory{luks::kKeyDirectory}};
  for (const DiskKey& key : node.claim->keys) {
    if (key.unlocks()) probes.emplace_back(luks::probe_unlocking(*node.claim, key));
  }
  return probes;
}

Finding check_disk_keys(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto status, read_key_status(node, results));
  if (status.can_unlock) return std::nullopt;
  if (!status.damaged_files.empty()) {
    return Problem{.message = "the key file does not unlock the data disk",
                   .explanation = {.cause = kWouldStayLocked,
                                   .evidence = status.damaged_files,
                                   .fix = {"skep rotate disk-keys"}}};
  }
  return Problem{
      .message = "no key is available with which to unlock the data disk",
      .explanation = {.cause = kWouldStayLocked,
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
