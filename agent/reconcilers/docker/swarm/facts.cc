#include "agent/reconcilers/docker/swarm/facts.h"

#include <algorithm>
#include <utility>

#include "agent/clients/json.h"
#include "agent/effects/answers.h"

namespace skep::agent::swarm {
namespace {

constexpr std::size_t kLooks = 5;

/// Empty where the engine says no: 503 without a leader, and on a worker.
JsonDocument answered(const Answer& answer) {
  const auto body = body_of(answer);
  return JsonDocument(body ? body->value_or("") : "");
}

std::string host_of(const Json& node) {
  return node["Description"]["Hostname"].text();
}

/// A node of this name is in the list twice, and this entry of it is gone.
bool is_left_over(const Json& node, const std::vector<Json>& nodes) {
  const std::string name = host_of(node);
  if (name.empty() || node["Status"]["State"].text() != "down") return false;
  return std::ranges::any_of(nodes, [&](const Json& other) {
    return host_of(other) == name && other["Status"]["State"].text() == "ready";
  });
}

std::uint64_t version_of(const Json& node) {
  return static_cast<std::uint64_t>(node["Version"]["Index"].number().value_or(0));
}

Other other_of(const Json& node) {
  return {.id = node["ID"].text(),
          .version = version_of(node),
          .address = node["Status"]["Addr"].text(),
          .manager = node["Spec"]["Role"].text() == "manager",
          .availability = node["Spec"]["Availability"].text()};
}

/// By the address that it advertised: that of its connection may be another.  One that is called
/// down and still votes has lost its session only, and the majority may need it.
void read_gone(const Json& node, Facts& facts) {
  const Json manager = node["ManagerStatus"];
  const std::string advertised = manager["Addr"].text();
  if (advertised.empty() || manager["Reachability"].text() == "reachable") return;
  facts.gone.push_back(other_of(node));
  facts.gone.back().address = advertised.substr(0, advertised.rfind(':'));
}

/// A vote goes before any is given; then what holds this node's addresses.
std::pair<bool, bool> urgency(const LeftOver& entry) {
  return {entry.keeps_vote(), entry.own};
}

void read_nodes(const std::vector<Json>& nodes, Facts& facts) {
  std::string own;
  for (const Json& node : nodes) {
    if (node["ManagerStatus"].is_object()) ++facts.managers;
    if (node["ID"].text() != facts.info.swarm_node) {
      const std::string state = node["Status"]["State"].text();
      if (state == "ready") facts.others.push_back(other_of(node));
      if (state == "down") read_gone(node, facts);
      continue;
    }
    own = host_of(node);
    facts.node_state = node["Status"]["State"].text();
    facts.reachability = node["ManagerStatus"]["Reachability"].text();
  }
  for (const Json& node : nodes) {
    if (!is_left_over(node, nodes)) continue;
    LeftOver entry{.id = node["ID"].text(),
                   .version = version_of(node),
                   .own = host_of(node) == own,
                   .manager = node["Spec"]["Role"].text() == "manager",
                   .votes = node["ManagerStatus"].is_object()};
    if (!facts.left_over || urgency(entry) > urgency(*facts.left_over)) {
      facts.left_over = std::move(entry);
    }
  }
}

/// One for each of the other managers, in their order; or none.
void read_dials(std::span<const Answer> dials, Facts& facts) {
  for (Other& other : facts.others) {
    if (!other.manager || dials.empty()) continue;
    const auto dialled = as<Dialled>(dials.front());
    other.answers = dialled && dialled->way == Way::Connected;
    dials = dials.subspan(1);
  }
}

/// By leaving the swarm, or by restarting the engine.
bool may_end_member(const Facts& facts, const protocol::RegainSpec& regain) {
  return !facts.regained.done(regain) || facts.info.swarm_state == "error";
}

}  // namespace

std::vector<Effect> looks() {
  return {docker::look_at_info(), ReadFile{.path = std::string(kMemberPath)},
          CallDocker{.method = "GET", .path = "/swarm"},
          CallDocker{.method = "GET", .path = "/nodes"},
          ReadFile{.path = std::string(kRegainedPath)}};
}

std::vector<Effect> further_looks(std::span<const Answer> seen, const protocol::RegainSpec& regain,
                                  const std::string& member,
                                  const std::map<std::string, bool>& managers) {
  const auto marker = text_of(seen[4]);
  if (!marker) return {};
  Facts listed{.regained = parse_recovery_marker(*marker)};
  const auto info = docker::read_info(seen[0]);
  if (info) listed.info = *info;
  if (may_end_member(listed, regain)) return {docker::look_at_container(member)};
  read_nodes(answered(seen[3]).root().elements(), listed);
  std::vector<Effect> dials;
  bool one_too_many = false;
  for (const Other& other : listed.others) {
    if (!other.manager) continue;
    const auto role = managers.find(other.address);
    one_too_many = one_too_many || (role != managers.end() && !role->second);
    dials.emplace_back(Dial{.address = other.address, .port = kManagerPort});
  }
  return one_too_many ? dials : std::vector<Effect>{};
}

Result<Facts> read(std::span<const Answer> seen, const protocol::RegainSpec& regain) {
  Facts facts;
  auto info = docker::read_info(seen[0]);
  if (!info) return std::move(info).error();
  facts.info = std::move(*info);
  auto member = text_of(seen[1]);
  if (!member) return std::move(member).error();
  if (*member) facts.member_of = (*member)->substr(0, (*member)->find('\n'));

  auto regained = text_of(seen[4]);
  if (!regained) return std::move(regained).error();
  facts.regained = parse_recovery_marker(*regained);
  const auto further = seen.subspan(kLooks);
  const bool of_member = may_end_member(facts, regain);
  if (of_member && !further.empty()) {
    auto container = docker::read_container(further.front());
    if (!container) return std::move(container).error();
    facts.member = std::move(*container);
  }

  const JsonDocument answer = answered(seen[2]);
  const Json swarm = answer.root();
  facts.cluster = swarm.is_object() ? swarm["ID"].text() : facts.info.swarm_cluster;
  const bool worker = facts.info.swarm_state == "active" && !facts.info.swarm_manager;
  if (worker) facts.cluster = facts.member_of.value_or("");
  facts.join_manager = Secret(swarm["JoinTokens"]["Manager"].text());
  facts.join_worker = Secret(swarm["JoinTokens"]["Worker"].text());

  const JsonDocument nodes = answered(seen[3]);
  facts.managers_answer = nodes.root().is_array();
  read_nodes(nodes.root().elements(), facts);
  if (!of_member) read_dials(further, facts);
  return facts;
}

}  // namespace skep::agent::swarm
