#include "coordinator/ssh/host_output.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <nlohmann/json.hpp>

#include "common/reason.h"
#include "common/strings.h"
#include "protocol/state_file.h"

namespace skep::coordinator::install {
namespace {

/// Disks of one host that are looked through for the one to give; a large storage host has 60.
constexpr std::size_t kMaxHostDisks = 256;

using Json = nlohmann::json;

constexpr std::size_t kSectionCount = 4;
constexpr std::size_t kKeySize = 40;     // Z85 of 32 bytes
constexpr std::size_t kMaxErrorBytes = 400;  // of a host, in our error
constexpr int kSshFailureStatus = 255;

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
  if (parts.size() != kSectionCount) return Error{Code::Corrupt, "the host's answer is not whole"};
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
    auto state = protocol::decode_state(output.value("state", Json()).dump());
    if (!state) return std::move(state).error();
    EnrollmentResult enrolled{.agent_key = text_at(output, "agent_key"), .state = std::move(*state)};
    if (enrolled.agent_key.size() != kKeySize) break;
    return enrolled;
  }
  return Error{Code::Corrupt, "skep-agent enroll did not say its key"};
}

bool config_matches(std::string_view config, const NodeId& node, const AgentEnrollment& enrollment) {
  std::map<std::string, std::string> actual;
  for (const std::string& line : split_lines(config)) {
    const auto equals = line.find('=');
    if (line.starts_with('#') || equals == std::string_view::npos) continue;
    actual[line.substr(0, equals)] = line.substr(equals + 1);
  }
  const std::map<std::string, std::string> desired{{"node", node.value},
                                                  {"cluster", enrollment.cluster.value},
                                                  {"endpoint", enrollment.endpoint},
                                                  {"coordinator_key", enrollment.coordinator_key},
                                                  {"private_address", enrollment.private_address}};
  return actual == desired;
}

Error wrong_cluster_error(const NodeId& node, const protocol::PersistentState& state, const ClusterId& our_cluster) {
  return Error{Code::Refused,
               node.value + " belongs to cluster " + state.cluster.value + " (term " +
                   std::to_string(state.term) + "), not to " + our_cluster.value +
                   "; nothing was changed on it. Only the ledger it belongs to may change it: " +
                   "run skep in the folder that holds it. Where that is lost, and the one "
                   "here is new, move .skep/ledger.db* elsewhere, then `skep adopt`",
               Reason::WrongCluster,
               {.fix = {"if that cluster is gone for good, and no row of it is wanted, free the "
                        "host; `skep up` then says how it may take the disk:",
                        "skep ssh " + node.value +
                            " -- sh -c 'systemctl stop skep-agent docker.socket docker; umount -R "
                            "/var/lib/docker /opt/mysql /var/lib/skep/disk; vgchange --activate n "
                            "skep; mv /var/lib/skep /var/lib/skep.gone'"}}};
}

Result<std::vector<HostDisk>> parse_host_disks(std::string_view text) {
  const Json list = parse(text);
  if (!list.is_array() || list.size() > kMaxHostDisks) {
    return Error{Code::Corrupt, "skep-agent disks did not answer with a list of disks"};
  }
  std::vector<HostDisk> disks;
  for (const Json& item : list) {
    HostDisk disk;
    disk.device = text_at(item, "device");
    disk.serial = text_at(item, "serial");
    disk.bus_path = text_at(item, "place");
    disk.size = Bytes{number_at<std::uint64_t>(item, "size_bytes", 0)};
    const auto eligible = item.find("may_be_given");
    disk.eligible = eligible != item.end() && eligible->is_boolean() && eligible->get<bool>();
    disk.description = text_at(item, "words");
    if (disk.device.empty()) return Error{Code::Corrupt, "skep-agent disks tells of no disk"};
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
    return Error{Code::Refused,
                 target + " shows another host key than the one pinned for " + machine.node.value +
                     ": it is another machine, or somebody stands between. Where "
                     "only its keys were made anew, put the old ones back; where "
                     "it is another machine on purpose: `skep replace " +
                     machine.node.value + "`",
                 Reason::SshHostKeyMismatch};
  }
  if (status == kSshFailureStatus && contains(output, "Permission denied")) {
    std::string message = target + " does not accept ";
    message += machine.ssh_key.empty() ? "any key of " + machine.ssh_user + "'s here"
                                     : "the key " + machine.ssh_key;
    if (contains(output, "not accessible: No such file")) message += ", which does not exist";
    return Error{Code::Refused, std::move(message), Reason::SshLoginRefused};
  }
  std::string last = last_bytes(trim(output), kMaxErrorBytes);
  // "Connection closed by" is below the level at which ssh is asked to speak.
  if (status == kSshFailureStatus && last.empty()) last = "the connection ended without a word";
  if (status == kSshFailureStatus) return Error{Code::Unavailable, target + ": " + last};
  return Error{Code::Internal, target + ": exit " + std::to_string(status) + ": " + last};
}

}  // namespace skep::coordinator::install
