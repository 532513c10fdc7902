#include "agent/reconcilers/docker/swarm/facts.h"

#include <algorithm>
#include <utility>

#include "agent/clients/json.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::swarm {
namespace {

constexpr std::size_t kFirstFollowUp = 6;

std::string node_hostname(const JsonView& node) {
  return node["Description"]["Hostname"].text();
}

/// Returns whether this entry is down, and its machine was removed or has another that is ready.
bool is_stale_entry(const JsonView& node, const std::vector<JsonView>& nodes,
                    const std::vector<std::string>& removed) {
  const std::string name = node_hostname(node);
  if (name.empty() || node["Status"]["State"].text() != "down") return false;
  if (contains(removed, name)) return true;
  return std::ranges::any_of(nodes, [&](const JsonView& other) {
    return node_hostname(other) == name && other["Status"]["State"].text() == "ready";
  });
}

/// A join that Docker had to retry leaves an entry that no node ever uses. It is harmless until a
/// rotation of the CA waits for it.
bool blocks_rotation(const JsonView& node, const Facts& facts) {
  constexpr std::int64_t kMaxJoinSeconds = 60;
  return facts.credentials.rotating && node_hostname(node).empty() &&
         !node["ManagerStatus"].is_object() &&
         docker::seconds_between(node["CreatedAt"].text(), facts.info.system_time) >
             kMaxJoinSeconds;
}

std::uint64_t node_version(const JsonView& node) {
  return static_cast<std::uint64_t>(node["Version"]["Index"].number().value_or(0));
}

/// Prefers a manager's advertised address. That of its connection can be 0.0.0.0 on the leader.
std::string node_address(const JsonView& node) {
  const std::string advertised = node["ManagerStatus"]["Addr"].text();
  if (advertised.empty()) return node["Status"]["Addr"].text();
  return advertised.substr(0, advertised.rfind(':'));
}

PeerNode parse_node(const JsonView& node) {
  return {.id = node["ID"].text(),
          .version = node_version(node),
          .address = node_address(node),
          .manager = node["Spec"]["Role"].text() == "manager",
          .availability = node["Spec"]["Availability"].text()};
}

/// Skips a manager that is down but reachable in Raft: it has only lost its session, and quorum may
/// depend on it.
void read_down_manager(const JsonView& node, Facts& facts) {
  const JsonView manager = node["ManagerStatus"];
  if (manager["Addr"].text().empty() || manager["Reachability"].text() == "reachable") return;
  facts.down_managers.push_back(parse_node(node));
}

/// Entries that still vote come first, then those that hold this node's addresses.
std::pair<bool, bool> urgency(const StaleEntry& entry) {
  return {entry.keeps_vote(), entry.own};
}

void read_nodes(const std::vector<JsonView>& nodes, const std::vector<std::string>& removed,
                Facts& facts) {
  std::string own;
  for (const JsonView& node : nodes) {
    if (node["ManagerStatus"].is_object()) ++facts.managers;
    if (node["ID"].text() != facts.info.swarm_node) {
      const std::string state = node["Status"]["State"].text();
      if (state == "ready") facts.others.push_back(parse_node(node));
      if (state == "down") read_down_manager(node, facts);
      continue;
    }
    own = node_hostname(node);
    facts.node_state = node["Status"]["State"].text();
    facts.reachability = node["ManagerStatus"]["Reachability"].text();
  }
  for (const JsonView& node : nodes) {
    if (!is_stale_entry(node, nodes, removed) && !blocks_rotation(node, facts)) continue;
    StaleEntry entry{.id = node["ID"].text(),
                     .version = node_version(node),
                     .own = node_hostname(node) == own,
                     .manager = node["Spec"]["Role"].text() == "manager",
                     .votes = node["ManagerStatus"].is_object()};
    if (!facts.stale_entry || urgency(entry) > urgency(*facts.stale_entry)) {
      facts.stale_entry = std::move(entry);
    }
  }
}

/// `dials` is empty, or has one result for each other manager, in order.
void read_dials(std::span<const EffectResult> dials, Facts& facts) {
  for (PeerNode& other : facts.others) {
    if (!other.manager || dials.empty()) continue;
    const auto dial_result = as<DialResult>(dials.front());
    other.reachable = dial_result && dial_result->outcome == DialOutcome::Connected;
    dials = dials.subspan(1);
  }
}

/// Returns whether the next step might stop MariaDB, by leaving the swarm or restarting Docker.
bool may_stop_member(const Facts& facts, const protocol::QuorumRecoverySpec& recovery) {
  return !facts.quorum_recovery.done(recovery) || facts.info.swarm_state == "error";
}

bool needs_start_state(const docker::Info& info) {
  return info.swarm_state == "error" || info.swarm_state == "inactive";
}

}  // namespace

std::string start_state_path(const docker::Info& info) {
  return info.root + "/swarm/docker-state.json";
}

std::vector<Effect> probes() {
  return {docker::get_info(),
          ReadFile{.path = std::string(kMemberPath)},
          CallDocker{.method = "GET", .path = "/swarm"},
          CallDocker{.method = "GET", .path = "/nodes"},
          ReadFile{.path = std::string(kQuorumRecoveryPath)},
          probe_routes()};
}

std::vector<Effect> follow_up_probes(std::span<const EffectResult> results,
                                     const protocol::QuorumRecoverySpec& recovery,
                                     const std::string& member,
                                     const std::map<std::string, bool>& managers) {
  const auto marker = file_text(results[4]);
  if (!marker) return {};
  Facts listed{.quorum_recovery = parse_recovery_marker(*marker)};
  const auto info = docker::read_info(results[0]);
  if (info) listed.info = *info;
  if (needs_start_state(listed.info))
    return {docker::inspect_container(member), ReadFile{.path = start_state_path(listed.info)}};
  if (may_stop_member(listed, recovery)) return {docker::inspect_container(member)};
  read_nodes(parse_json_body(results[3]).root().elements(), {}, listed);
  std::vector<Effect> dials;
  bool demotion_pending = false;
  for (const PeerNode& other : listed.others) {
    if (!other.manager) continue;
    const auto role = managers.find(other.address);
    demotion_pending = demotion_pending || (role != managers.end() && !role->second);
    dials.emplace_back(Dial{.address = other.address, .port = kManagerPort});
  }
  return demotion_pending ? dials : std::vector<Effect>{};
}

Result<Facts> read(std::span<const EffectResult> results,
                   const protocol::QuorumRecoverySpec& recovery,
                   const std::vector<std::string>& removed) {
  Facts facts;
  ASSIGN_OR_RETURN(facts.info, docker::read_info(results[0]));
  ASSIGN_OR_RETURN(auto member, file_text(results[1]));
  if (member) facts.member_of = member->substr(0, member->find('\n'));

  ASSIGN_OR_RETURN(auto marker, file_text(results[4]));
  facts.quorum_recovery = parse_recovery_marker(marker);
  facts.routes = read_routes(results[5]);
  const auto follow_ups = results.subspan(kFirstFollowUp);
  const bool inspected_member = may_stop_member(facts, recovery) || needs_start_state(facts.info);
  if (inspected_member && !follow_ups.empty()) {
    ASSIGN_OR_RETURN(facts.member, docker::read_container(follow_ups.front()));
    if (follow_ups.size() > 1)
      facts.start_state = file_text(follow_ups[1]).value_or(std::nullopt).value_or("");
  }

  const JsonDocument result = parse_json_body(results[2]);
  const JsonView swarm = result.root();
  facts.cluster = swarm.is_object() ? swarm["ID"].text() : facts.info.swarm_cluster;
  const bool worker = facts.info.swarm_state == "active" && !facts.info.swarm_manager;
  if (worker) facts.cluster = facts.member_of.value_or("");
  facts.join_manager = Secret(swarm["JoinTokens"]["Manager"].text());
  facts.join_worker = Secret(swarm["JoinTokens"]["Worker"].text());
  if (swarm.is_object()) facts.credentials = read_credentials(swarm, **http_body(results[2]));

  const JsonDocument nodes = parse_json_body(results[3]);
  facts.has_leader = nodes.root().is_array();
  read_nodes(nodes.root().elements(), removed, facts);
  if (!inspected_member) read_dials(follow_ups, facts);
  return facts;
}

}  // namespace skep::agent::swarm
