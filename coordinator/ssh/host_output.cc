#include "coordinator/ssh/host_output.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <nlohmann/json.hpp>

#include "common/reasons/agent.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "protocol/encoding/state_file.h"

namespace skep::coordinator::install {
namespace {

/// The most disks that a host may list. A large storage server has about 60.
constexpr std::size_t kMaxHostDisks = 256;

using Json = nlohmann::json;

constexpr std::size_t kSectionCount = 4;
constexpr std::size_t kKeySize = 40;         // 32 bytes in Z85.
constexpr std::size_t kMaxErrorBytes = 400;  // How much of the host's output an error quotes.

std::string text_at(const Json& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

template <typename Number>
Number number_at(const Json& object, const char* key, Number fallback) {
  const auto found = object.find(key);
  return found != object.end() && found->is_number_integer() ? found->get<Number>() : fallback;
}

Json parse(std::string_view text) {
  return Json::parse(text, nullptr, false);
}

}  // namespace

Result<InstallState> parse_install_state(std::string_view text) {
  std::vector<std::string> parts(1);
  for (const std::string& line : split_lines(text)) {
    if (line == kSectionSeparator) {
      parts.emplace_back();
    } else {
      parts.back() += line + "\n";
    }
  }
  if (parts.size() != kSectionCount)
    return Error{Code::Corrupt, "the check for an installed agent returned incomplete output"};
  InstallState installed{.build = trim(parts[0]), .config = parts[2]};
  if (!trim(parts[1]).empty()) {
    auto state = protocol::decode_state(parts[1]);
    if (!state) return std::move(state).error().within("/var/lib/skep");
    installed.agent_state = std::move(*state);
  }
  const auto states = split_lines(trim(parts[3]));
  installed.active = !states.empty() && states[0] == "active";
  installed.enabled = states.size() > 1 && states[1] == "enabled";
  installed.needs_restart = !states.empty() && states.back() == "restart";
  installed.packaged = contains(states, "packaged");
  return installed;
}

Result<EnrollmentResult> parse_enroll_output(std::string_view text) {
  for (const std::string& line : split_lines(text)) {
    if (!line.starts_with('{')) continue;
    const Json output = parse(line);
    if (!output.is_object()) break;
    if (const std::string refused = text_at(output, "refused"); !refused.empty()) {
      return Error{Code::Refused, refused, Reason::EnrollmentRefused};
    }
    ASSIGN_OR_RETURN(auto state, protocol::decode_state(output.value("state", Json()).dump()));
    EnrollmentResult enrolled{.agent_key = text_at(output, "agent_key"), .state = std::move(state)};
    if (enrolled.agent_key.size() != kKeySize) break;
    return enrolled;
  }
  return Error{Code::Corrupt, "`skep-agent enroll` did not print a valid key"};
}

bool config_matches(std::string_view config, const NodeId& node,
                    const AgentEnrollment& enrollment) {
  std::map<std::string, std::string> actual;
  for (const std::string& line : split_lines(config)) {
    const auto equals = line.find('=');
    if (line.starts_with('#') || equals == std::string_view::npos) continue;
    actual[line.substr(0, equals)] = line.substr(equals + 1);
  }
  const std::map<std::string, std::string> desired{{"node", node.value},
                                                   {"cluster", enrollment.cluster.value},
                                                   {"endpoint", enrollment.endpoint},
                                                   {"coordinator_key", enrollment.coordinator_key}};
  return actual == desired;
}

Error wrong_cluster_error(const NodeId& node, const protocol::PersistentState& state,
                          const ClusterId& our_cluster) {
  return Error{
      Code::Refused,
      node.value + " belongs to cluster " + state.cluster.value + " (coordinator term " +
          std::to_string(state.term) + "), not to " + our_cluster.value +
          "; nothing was changed on it",
      Reason::WrongCluster,
      {.fix = {"To manage or uninstall that cluster, run skep in the directory that has its ledger "
               "(.skep/ledger.db).",
               "If that ledger is lost and this one is new, move .skep/ledger.db* away and "
               "run `skep adopt`.",
               "If that cluster and its data are no longer needed, release the host "
               "and then run `skep up`:",
               "  skep ssh " + node.value +
                   " -- sh -c 'systemctl stop skep-agent docker.socket docker; umount -R "
                   "/var/lib/docker /opt/mysql /var/lib/skep/disk; vgchange --activate n "
                   "skep; mv /var/lib/skep /var/lib/skep.gone'"}}};
}

Result<std::vector<HostDisk>> parse_host_disks(std::string_view text) {
  const Json list = parse(text);
  if (!list.is_array() || list.size() > kMaxHostDisks) {
    return Error{Code::Corrupt, "`skep-agent disks` did not print a list of disks"};
  }
  std::vector<HostDisk> disks;
  for (const Json& item : list) {
    HostDisk disk;
    disk.device = text_at(item, "device");
    disk.serial = text_at(item, "serial");
    disk.bus_path = text_at(item, "bus_path");
    disk.size = Bytes{number_at<std::uint64_t>(item, "size_bytes", 0)};
    const auto eligible = item.find("eligible");
    disk.eligible = eligible != item.end() && eligible->is_boolean() && eligible->get<bool>();
    disk.description = text_at(item, "description");
    disk.paths = {disk.device};
    if (const auto aliases = item.find("aliases"); aliases != item.end()) {
      for (const Json& alias : *aliases) {
        if (alias.is_string()) disk.paths.push_back(alias.get<std::string>());
      }
    }
    if (disk.device.empty())
      return Error{Code::Corrupt, "`skep-agent disks` listed a disk without a device"};
    disks.push_back(std::move(disk));
  }
  return disks;
}

Error ssh_error(const Machine& machine, int status, std::string_view output) {
  const std::string target =
      machine.ssh_user + "@" + machine.ssh_address + ":" + std::to_string(machine.ssh_port);
  if (status == kSshFailureStatus && (contains(output, "Host key verification failed") ||
                                      contains(output, "HOST IDENTIFICATION HAS CHANGED") ||
                                      contains(output, "no matching host key type"))) {
    return Error{
        Code::Refused,
        "the host key of " + target + " does not match the one pinned for " + machine.node.value,
        Reason::SshHostKeyMismatch,
        {.cause = "The machine or its keys changed, or the connection is being intercepted.",
         .fix = {machine.kind == kHostKind
                     ? "Read /etc/ssh/ssh_host_ed25519_key.pub on the host's console. If only the "
                       "key has changed, put it under `host_keys` in skep.yaml and run `skep up`."
                     : "If only the host keys were regenerated, restore the old ones.",
                 "If this is meant to be a new machine, run `skep replace " + machine.node.value +
                     "`."}}};
  }
  if (status == kSshFailureStatus && contains(output, "Permission denied")) {
    std::string message = target + " does not accept ";
    message +=
        machine.ssh_key.empty() ? "any of the default SSH keys" : "the key " + machine.ssh_key;
    if (contains(output, "not accessible: No such file")) message += ", which does not exist";
    return Error{Code::Refused, std::move(message), Reason::SshLoginRefused};
  }
  std::string last = last_bytes(trim(output), kMaxErrorBytes);
  // LogLevel=ERROR suppresses ssh's own "Connection closed by" message.
  if (status == kSshFailureStatus && last.empty()) last = "the connection was closed";
  if (status == kSshFailureStatus) return Error{Code::Unavailable, target + ": " + last};
  return Error{Code::Internal,
               target + ": the command exited with status " + std::to_string(status) + ": " + last};
}

}  // namespace skep::coordinator::install
