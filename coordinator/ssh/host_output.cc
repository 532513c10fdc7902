#include "coordinator/ssh/host_output.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>

#include "common/explanation.h"
#include "common/reasons/agent.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/ssh/argv.h"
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

std::string describe_login(const Machine& machine) {
  return machine.ssh_user + "@" + machine.ssh_address + ":" + std::to_string(machine.ssh_port);
}

std::string last_output(std::string_view output) {
  const std::string last = last_bytes(trim(output), kMaxErrorBytes);
  // LogLevel=ERROR suppresses ssh's own "Connection closed by" message.
  return last.empty() ? "the connection was closed" : last;
}

bool is_host_key_mismatch(std::string_view output) {
  return contains(output, "Host key verification failed") ||
         contains(output, "HOST IDENTIFICATION HAS CHANGED") ||
         contains(output, "no matching host key type");
}

Error host_key_error(const std::string& problem, std::vector<std::string> fix) {
  return refusal(
      Reason::SshHostKeyMismatch, "the host key of " + problem,
      {.cause = "The machine or its keys changed, or the connection is being intercepted.",
       .fix = std::move(fix)});
}

/// Returns nullopt unless `output` says that `target` has rejected the login.
std::optional<Error> login_error(const Machine& login, const std::string& target,
                                 std::string_view output) {
  if (contains(output, "Too many authentication failures")) {
    return refusal(
        Reason::SshLoginRefused, target + " has rejected too many keys in a row",
        {.cause = "ssh offers every key in ssh-agent, and sshd allows only a few attempts.",
         .fix = {"Save the right line of `ssh-add -L` in a file, and name that file as "
                 "`key` in skep.yaml."}});
  }
  if (!contains(output, "Permission denied (")) return std::nullopt;
  std::string message = target + " does not accept ";
  message += login.ssh_key.empty() ? "any of the default SSH keys" : "the key " + login.ssh_key;
  if (contains(output, "not accessible: No such file")) message += ", which does not exist";
  return refusal(
      Reason::SshLoginRefused, std::move(message),
      {.fix = {"Correct the user and key in skep.yaml, or add the key to " + login.ssh_user +
                   "'s authorized_keys on that host.",
               "If the key needs ssh-agent, check that `ssh-add -l` lists it. With sudo, "
               "add --preserve-env=SSH_AUTH_SOCK."}});
}

/// `output` is from the ssh that logs in to the jump host of `machine`.
Error jump_host_error(const Machine& machine, const std::string& output) {
  const Machine jump = jump_machine(*machine.jump_host);
  const std::string target = "the jump host " + describe_login(jump);
  const std::string destination = machine.ssh_address + ":" + std::to_string(machine.ssh_port);
  if (is_host_key_mismatch(output)) {
    return host_key_error(target + " does not match the one that is pinned",
                          {"Read /etc/ssh/ssh_host_ed25519_key.pub on its console. If the key has "
                           "changed, set ssh.jump_host.host_key in skep.yaml and run `skep up`."});
  }
  if (contains(output, "open failed: administratively prohibited")) {
    return refusal(Reason::JumpHostRefusesForwarding,
                   target + " does not forward to " + destination,
                   {.fix = {"Allow it with AllowTcpForwarding and PermitOpen in its sshd_config, "
                            "and in the options of the key in authorized_keys."}});
  }
  if (contains(output, "open failed: ")) {
    return {Code::Unavailable, target + " cannot connect to " + destination + ": " +
                                   std::string(text_between(output, "open failed: ", "\n"))};
  }
  if (auto refused = login_error(jump, target, output)) return *refused;
  return {Code::Unavailable,
          "cannot connect to " + target + ": " + last_output(output),
          Reason::JumpHostUnreachable,
          {.fix = {"Start it, or correct ssh.jump_host in skep.yaml."}}};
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
               "run `skep state adopt`.",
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
  std::string target = describe_login(machine);
  if (status != kSshFailureStatus) {
    return Error{Code::Internal, target + ": the command exited with status " +
                                     std::to_string(status) + ": " +
                                     last_bytes(trim(output), kMaxErrorBytes)};
  }
  std::string own;
  std::string of_jump_host;
  for (const std::string& line : split_crlf_lines(output)) {
    if (machine.jump_host && line.starts_with(kJumpHostPrefix)) {
      of_jump_host += line.substr(kJumpHostPrefix.size()) + "\n";
    } else {
      own += line + "\n";
    }
  }
  if (is_host_key_mismatch(own)) {
    return host_key_error(
        target + " does not match the one pinned for " + machine.node.value,
        {machine.kind == kHostKind
             ? "Read /etc/ssh/ssh_host_ed25519_key.pub on the host's console. If only the "
               "key has changed, put it under `host_keys` in skep.yaml and run `skep up`."
             : "If only the host keys were regenerated, restore the old ones.",
         "If this is meant to be a new machine, run `skep replace " + machine.node.value + "`."});
  }
  if (auto refused = login_error(machine, target, own)) return *refused;
  if (!of_jump_host.empty()) return jump_host_error(machine, of_jump_host);
  if (machine.jump_host) target += ", behind the jump host " + machine.jump_host->address;
  return Error{Code::Unavailable, target + ": " + last_output(own)};
}

}  // namespace skep::coordinator::install
