#include "agent/reconcilers/consul/facts.h"

#include <algorithm>

#include "agent/clients/json.h"
#include "agent/effects/answers.h"

namespace skep::agent::consul {
namespace {

// What it said last, where it does not stay up.
constexpr std::uint32_t kLogLines = 5;
// serf's own words for a member that answers, and for one that stopped to.
constexpr int kAlive = 1;
constexpr int kFailed = 4;

CallConsul get(std::string path) {
  return {.method = "GET", .path = std::move(path)};
}

/// Empty where Consul did not answer, or cannot yet (no leader: 500).
JsonDocument answered(const Answer& answer) {
  const auto body = body_of(answer);
  return JsonDocument(body ? body->value_or("") : "");
}

void read_quorum(std::span<const Answer> seen, Facts& facts) {
  const JsonDocument leader = answered(seen[0]);
  facts.answers = leader.root().is_text();
  facts.leader = leader.root().text();
  const JsonDocument members = answered(seen[1]);
  for (const Json& member : members.root().elements()) {
    if (member["Tags"]["role"].text() != "consul") continue;
    const auto status = member["Status"].number();
    if (status == kAlive) facts.servers_alive.push_back(member["Addr"].text());
    if (status == kFailed) facts.servers_failed.push_back(member["Addr"].text());
  }
  const JsonDocument raft = answered(seen[2]);
  for (const Json& server : raft.root()["Servers"].elements()) {
    if (server["Voter"].flag().value_or(false)) facts.voters.push_back(server["Address"].text());
  }
}

}  // namespace

std::vector<Effect> looks() {
  const std::string name(kContainer);
  const std::string data(kDataFolder);
  return {ReadFile{.path = std::string(kConfigPath)},
          ListFolder{.path = data},
          ReadFile{.path = std::string(kRegainedPath)},
          docker::look_at_container(name),
          docker::look_at_log(name, kLogLines),
          get("/v1/status/leader"),
          get("/v1/agent/members"),
          get("/v1/operator/raft/configuration")};
}

std::vector<Effect> further_looks(std::span<const Answer> seen,
                                  const protocol::RegainSpec& regain) {
  const auto marker = text_of(seen[2]);
  if (!marker || parse_recovery_marker(*marker).done(regain)) return {};
  return {ReadFile{.path = std::string(kDataFolder) + "/node-id"},
          ReadFile{.path = std::string(kPeersPath)}};
}

Result<Facts> read(std::span<const Answer> seen) {
  Facts facts;
  auto config = text_of(seen[0]);
  if (!config) return std::move(config).error();
  facts.config = std::move(*config);
  auto folder = as<FolderListed>(seen[1]);
  if (!folder) return std::move(folder).error();
  facts.data_folder = folder->names.has_value();
  const auto holds = [&](std::string_view name) {
    return facts.data_folder && std::ranges::find(*folder->names, name) != folder->names->end();
  };
  facts.has_id = holds("node-id");
  facts.raft = holds("raft");
  auto regained = text_of(seen[2]);
  if (!regained) return std::move(regained).error();
  facts.regained = parse_recovery_marker(*regained);
  auto container = docker::read_container(seen[3]);
  if (!container) return std::move(container).error();
  facts.container = std::move(*container);
  if (auto log = docker::read_log(seen[4]); log) facts.log = std::move(*log);
  read_quorum(seen.subspan(5, 3), facts);
  if (seen.size() <= 8) return facts;
  if (auto id = text_of(seen[8]); id && *id) facts.node_id = (*id)->substr(0, (*id)->find('\n'));
  if (auto peers = text_of(seen[9]); peers && *peers) facts.peers = **peers;
  return facts;
}

Result<std::vector<std::string>> read_catalogue(const Answer& answer) {
  const JsonDocument nodes = answered(answer);
  if (!nodes.root().is_array()) {
    return Error{Code::Unavailable, "Consul's catalogue does not answer"};
  }
  std::vector<std::string> addresses;
  for (const Json& node : nodes.root().elements()) addresses.push_back(node["Address"].text());
  return addresses;
}

}  // namespace skep::agent::consul
