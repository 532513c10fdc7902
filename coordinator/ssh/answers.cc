#include "coordinator/ssh/answers.h"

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
constexpr std::size_t kHostDisksMost = 256;

using Json = nlohmann::json;

constexpr std::size_t kParts = 4;
constexpr std::size_t kKeySize = 40;     // Z85 of 32 bytes
constexpr std::size_t kWordsMost = 400;  // of a host, in our error
constexpr int kSshItself = 255;

std::string text_at(const Json& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

template <typename Number>
Number number_at(const Json& object, const char* key, Number otherwise) {
  const auto found = object.find(key);
  return found != object.end() && found->is_number_integer() ? found->get<Number>() : otherwise;
}

Json parse(std::string_view text) {
  return Json::parse(text, nullptr, false);
}

}  // namespace

Result<Standing> read_standing(std::string_view text) {
  std::vector<std::string> parts(1);
  for (const std::string& line : split_lines(text)) {
    if (line == kParting) {
      parts.emplace_back();
    } else {
      parts.back() += line + "\n";
    }
  }
  if (parts.size() != kParts) return Error{Code::Corrupt, "the host's answer is not whole"};
  Standing standing{.build = trim(parts[0]), .config = parts[2]};
  if (!trim(parts[1]).empty()) {
    auto kept = protocol::decode_state(parts[1]);
    if (!kept) return std::move(kept).error().within("/var/lib/skep");
    standing.kept = std::move(*kept);
  }
  const auto states = split_lines(trim(parts[3]));
  standing.active = !states.empty() && states[0] == "active";
  standing.enabled = states.size() > 1 && states[1] == "enabled";
  standing.owes_restart = !states.empty() && states.back() == "restart";
  return standing;
}

Result<Enrolled> read_enrolled(std::string_view text) {
  for (const std::string& line : split_lines(text)) {
    if (!line.starts_with('{')) continue;
    const Json answer = parse(line);
    if (!answer.is_object()) break;
    if (const std::string no = text_at(answer, "refused"); !no.empty()) {
      return Error{Code::Refused, no, Reason::EnrollmentRefused};
    }
    auto kept = protocol::decode_state(answer.value("state", Json()).dump());
    if (!kept) return std::move(kept).error();
    Enrolled enrolled{.agent_key = text_at(answer, "agent_key"), .kept = std::move(*kept)};
    if (enrolled.agent_key.size() != kKeySize) break;
    return enrolled;
  }
  return Error{Code::Corrupt, "skep-agent enroll did not say its key"};
}

bool says_home(std::string_view config, const NodeId& node, const Home& home) {
  std::map<std::string, std::string> said;
  for (const std::string& line : split_lines(config)) {
    const auto equals = line.find('=');
    if (line.starts_with('#') || equals == std::string_view::npos) continue;
    said[line.substr(0, equals)] = line.substr(equals + 1);
  }
  const std::map<std::string, std::string> wanted{{"node", node.value},
                                                  {"cluster", home.cluster.value},
                                                  {"endpoint", home.endpoint},
                                                  {"coordinator_key", home.coordinator_key},
                                                  {"private_address", home.private_address}};
  return said == wanted;
}

Error belongs_elsewhere(const NodeId& node, const protocol::Kept& kept, const ClusterId& ours) {
  return Error{Code::Refused,
               node.value + " belongs to cluster " + kept.cluster.value + " (term " +
                   std::to_string(kept.term) + "), not to " + ours.value +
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

Result<std::vector<HostDisk>> read_disks(std::string_view text) {
  const Json list = parse(text);
  if (!list.is_array() || list.size() > kHostDisksMost) {
    return Error{Code::Corrupt, "skep-agent disks did not answer with a list of disks"};
  }
  std::vector<HostDisk> disks;
  for (const Json& one : list) {
    HostDisk disk;
    disk.device = text_at(one, "device");
    disk.serial = text_at(one, "serial");
    disk.place = text_at(one, "place");
    disk.size = Bytes{number_at<std::uint64_t>(one, "size_bytes", 0)};
    const auto given = one.find("may_be_given");
    disk.may_be_given = given != one.end() && given->is_boolean() && given->get<bool>();
    disk.words = text_at(one, "words");
    if (disk.device.empty()) return Error{Code::Corrupt, "skep-agent disks tells of no disk"};
    disks.push_back(std::move(disk));
  }
  return disks;
}

Error ssh_error(const Machine& machine, int status, std::string_view said) {
  const std::string where =
      machine.ssh_user + "@" + machine.ssh_address + ":" + std::to_string(machine.ssh_port);
  if (status == kSshItself && (contains(said, "Host key verification failed") ||
                               contains(said, "HOST IDENTIFICATION HAS CHANGED") ||
                               contains(said, "no matching host key type"))) {
    return Error{Code::Refused,
                 where + " shows another host key than the one pinned for " + machine.node.value +
                     ": it is another machine, or somebody stands between. Where "
                     "only its keys were made anew, put the old ones back; where "
                     "it is another machine on purpose: `skep replace " +
                     machine.node.value + "`",
                 Reason::SshHostKeyMismatch};
  }
  if (status == kSshItself && contains(said, "Permission denied")) {
    std::string words = where + " does not accept ";
    words += machine.ssh_key.empty() ? "any key of " + machine.ssh_user + "'s here"
                                     : "the key " + machine.ssh_key;
    if (contains(said, "not accessible: No such file")) words += ", which does not exist";
    return Error{Code::Refused, std::move(words), Reason::SshLoginRefused};
  }
  std::string last = last_bytes(trim(said), kWordsMost);
  // "Connection closed by" is below the level at which ssh is asked to speak.
  if (status == kSshItself && last.empty()) last = "the connection ended without a word";
  if (status == kSshItself) return Error{Code::Unavailable, where + ": " + last};
  return Error{Code::Internal, where + ": exit " + std::to_string(status) + ": " + last};
}

}  // namespace skep::coordinator::install
