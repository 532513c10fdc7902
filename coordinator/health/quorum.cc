#include "coordinator/health/quorum.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

#include "common/reasons/health.h"
#include "common/time.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/model/policy_input.h"
#include "coordinator/policy/swarm/swarm.h"

namespace skep::coordinator {
namespace {

/// Consul elects a leader only when it loses one, so repeated elections suggest a bad network.
constexpr Duration kLeaderChangesWindow{600'000};
constexpr std::size_t kLeaderChangesWarning = 3;
constexpr std::size_t kMaxLeaderChanges = 16;

/// How many of the server nodes report that they vote in one Raft group.
struct VoterCount {
  std::size_t total = 0;
  std::size_t present = 0;
  std::size_t paused = 0;  // Missing, but paused by the operator.
  bool has_leader = false;
  bool all_reporting = true;
  std::string missing;  // Node names, such as "sw2 sw3".
};

VoterCount count_voters(const Fleet& fleet, const ExpectedMembers& expected,
                        protocol::RaftGroup group) {
  VoterCount count{.total = count_servers(fleet.nodes),
                   .all_reporting = !expected.has_unlisted_nodes};
  for (const NodeState& node : fleet.nodes) {
    if (!node.server) continue;
    const bool reporting = node.phase == Phase::Online && node.health;
    count.all_reporting = count.all_reporting && reporting;
    if (reporting && is_voter(*node.health, group)) {
      ++count.present;
    } else {
      if (expected.paused.contains(node.name)) ++count.paused;
      count.missing += (count.missing.empty() ? "" : " ") + node.name.value;
    }
  }
  // The leader may be a node that is no longer meant to be a server.
  count.has_leader = std::ranges::any_of(fleet.nodes, [&](const NodeState& node) {
    return node.phase == Phase::Online && node.health && is_leader(*node.health, group);
  });
  return count;
}

/// The conditions that one Raft group can raise.
struct RaftReasons {
  ReasonCode quorum_lost;
  ReasonCode voters_missing;
  ReasonCode no_leader;
};
constexpr RaftReasons kConsulReasons{Reason::ConsulQuorumLost, Reason::ConsulVotersMissing,
                                     Reason::ConsulNoLeader};
constexpr RaftReasons kSwarmReasons{Reason::SwarmQuorumLost, Reason::SwarmManagersMissing,
                                    Reason::SwarmNoLeader};

void check_raft_group(const VoterCount& voters, const RaftReasons& reasons,
                      const std::string& label, Conditions& conditions) {
  if (voters.present <= voters.total / 2) {
    // After a quorum recovery, the remaining nodes have a leader without the original majority.
    conditions.add(
        reasons.quorum_lost,
        fmt::format("{}: {} of {}, {}; missing {}", label, voters.present, voters.total,
                    voters.has_leader ? "no redundancy" : "no majority", voters.missing));
  }
  if (voters.present + voters.paused < voters.total) {
    conditions.add(reasons.voters_missing,
                   fmt::format("{}: {} of {}, missing {}", label, voters.present, voters.total,
                               voters.missing));
  }
  // Each node reports only whether it is the leader itself, so a silent node may be. If there
  // really is none, the other nodes' reconcilers report that they are waiting for one.
  if (voters.has_leader || !voters.all_reporting) return;
  conditions.add(reasons.no_leader, label + ": no leader");
}

void check_galera_quorum(const Fleet& fleet, const ExpectedMembers& expected,
                         Conditions& conditions) {
  const auto desired = expected.members;
  if (desired == 0) return;
  const Membership members = membership(fleet, expected.state_uuid);
  const auto is_present = [&](const NodeState& node) {
    return accepts_queries(node, expected.state_uuid) || is_arbitrating(node, members);
  };
  const auto present = static_cast<std::uint32_t>(std::ranges::count_if(fleet.nodes, is_present));
  if (present == desired) return;
  const bool only_paused_missing = std::ranges::all_of(fleet.nodes, [&](const NodeState& node) {
    return is_present(node) || expected.paused.contains(node.name);
  });
  const std::string message = fmt::format("Galera: {} of {} members serving", present, desired);
  if (present < (desired - expected.in_maintenance) / 2 + 1) {
    conditions.add(Reason::MembersMissing, present == 0 ? "Galera: no member is serving" : message,
                   Grade::Severe);
  } else if (!only_paused_missing) {
    conditions.add(Reason::MembersMissing, message);
  }
}

}  // namespace

void QuorumChecker::add_sample(const NodeState& node, Tick at) {
  if (!node.health->consul_leader) {
    claiming_leadership_.erase(node.name);
    return;
  }
  // A former leader keeps claiming leadership until its next probe, so count only new claims.
  if (!claiming_leadership_.insert(node.name).second || leader_ == node.name.value) return;
  if (!leader_.empty()) leader_changes_.push_back(at);
  leader_ = node.name.value;
  while (leader_changes_.size() > kMaxLeaderChanges) leader_changes_.pop_front();
}

void QuorumChecker::evaluate(const Fleet& fleet, const ClusterState& state,
                             const ExpectedMembers& expected, Tick now,
                             Conditions& conditions) const {
  check_galera_quorum(fleet, expected, conditions);
  if (!is_gate_open(state, fact::kQuorateGate)) return;
  check_consul(fleet, expected, now, conditions);
  if (!has_voting_managers(state)) return;
  check_raft_group(count_voters(fleet, expected, protocol::RaftGroup::Swarm), kSwarmReasons,
                   "swarm managers", conditions);
}

void QuorumChecker::check_consul(const Fleet& fleet, const ExpectedMembers& expected, Tick now,
                                 Conditions& conditions) const {
  check_raft_group(count_voters(fleet, expected, protocol::RaftGroup::Consul), kConsulReasons,
                   "Consul voters", conditions);
  const auto recent = std::ranges::count_if(
      leader_changes_, [&](Tick at) { return now - at <= kLeaderChangesWindow; });
  if (static_cast<std::size_t>(recent) < kLeaderChangesWarning) return;
  conditions.add(Reason::ConsulLeaderFlapping,
                 fmt::format("Consul's leader changed {} times in {}", recent,
                             format_duration(kLeaderChangesWindow)));
}

}  // namespace skep::coordinator
