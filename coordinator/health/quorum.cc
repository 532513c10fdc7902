#include "coordinator/health/quorum.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

#include "common/time.h"
#include "coordinator/health/limits.h"
#include "coordinator/model/servers.h"
#include "coordinator/model/serving.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator {
namespace {

/// A manager's role was told so long ago: its engine is asked every 30 s.
constexpr Duration kMaxSwarmRoleAge{35'000};
/// Consul's leader changes only when it is lost; three times in ten minutes is a sick network.
constexpr Duration kLeaderChangesWindow{600'000};
constexpr std::size_t kLeaderChangesWarning = 3;
constexpr std::size_t kMaxLeaderChanges = 16;

/// Of the servers, those that do not show this role, and whether one leads.
struct VoterCount {
  std::size_t total = 0;
  std::size_t present = 0;
  std::size_t paused = 0;  // paused
  bool has_leader = false;
  bool all_reporting = true;
  std::string missing;  // "sw2 sw3"
};

VoterCount count_voters(const Fleet& fleet, const ExpectedMembers& expected, protocol::RaftGroup group) {
  VoterCount count{.total = server_count(fleet.nodes.size())};
  for (std::size_t i = 0; i < count.total; ++i) {
    const NodeState& node = fleet.nodes[i];
    const bool reporting = node.phase == Phase::Online && node.health;
    count.all_reporting = count.all_reporting && reporting;
    if (reporting && is_voter(*node.health, group)) {
      ++count.present;
    } else {
      if (expected.paused.contains(node.name)) ++count.paused;
      count.missing += (count.missing.empty() ? "" : " ") + node.name.value;
    }
  }
  // Also one that skep.yaml names as no server any more.
  count.has_leader = std::ranges::any_of(fleet.nodes, [&](const NodeState& node) {
    return node.phase == Phase::Online && node.health && is_leader(*node.health, group);
  });
  return count;
}

/// The conditions that one Raft group can raise.
struct RaftReasons {
  Reason quorum_lost;
  Reason voters_missing;
  Reason no_leader;
};
constexpr RaftReasons kConsulReasons{Reason::ConsulQuorumLost, Reason::ConsulVotersMissing,
                                     Reason::ConsulNoLeader};
constexpr RaftReasons kSwarmReasons{Reason::SwarmQuorumLost, Reason::SwarmManagersMissing,
                                    Reason::SwarmNoLeader};

/// `late`: the roles may be as old as that.
void check_raft_group(const VoterCount& voters, const RaftReasons& reasons, const std::string& label,
                  Duration max_age, Duration leader_timeout, Conditions& conditions) {
  if (voters.present <= voters.total / 2) {
    // After a recovery that left the others out (plan_regain.h) there is a leader all the same.
    conditions.critical(reasons.quorum_lost,
                fmt::format("{}: {} of {}, {}; missing {}", label, voters.present, voters.total,
                            voters.has_leader ? "none to spare" : "no majority", voters.missing),
                max_age + kRaftCriticalAfter, max_age);
    return;
  }
  if (voters.present + voters.paused < voters.total) {
    conditions.warn(reasons.voters_missing,
               fmt::format("{}: {} of {}, missing {}", label, voters.present, voters.total, voters.missing),
               max_age + kRaftWarnAfter);
  }
  // Each tells only whether it leads itself, and one whose agent is silent may.  Where nobody does,
  // the others' rooms wait for a leader, and their nodes do not serve.
  if (voters.has_leader || !voters.all_reporting) return;
  conditions.critical(reasons.no_leader, label + ": no leader", leader_timeout, max_age + kRaftWarnAfter);
}

void check_galera_quorum(const Fleet& fleet, const ExpectedMembers& expected, Conditions& conditions) {
  const auto desired = expected.members;
  if (desired == 0) return;
  const auto present =
      static_cast<std::uint32_t>(std::ranges::count_if(fleet.nodes, [&](const NodeState& node) {
        return accepts_queries(node, expected.state_uuid);
      }));
  if (present == desired) return;
  const bool only_paused_missing = std::ranges::all_of(fleet.nodes, [&](const NodeState& node) {
    return accepts_queries(node, expected.state_uuid) || expected.paused.contains(node.name);
  });
  const std::string message = fmt::format("Galera: {} of {} members serve", present, desired);
  if (present < desired / 2 + 1) {
    conditions.critical(Reason::MembersMissing, present == 0 ? "Galera: no member serves" : message,
                kRecheckDelay, Duration{0});
  } else if (!only_paused_missing) {
    conditions.warn(Reason::MembersMissing, message, kMembersMissingWarnAfter);
  }
}

}  // namespace

void QuorumChecker::add_sample(const NodeState& node, Tick at) {
  if (!node.health->consul_leader) {
    claiming_leadership_.erase(node.name);
    return;
  }
  // One that was followed calls itself leader until its agent's next look.
  if (!claiming_leadership_.insert(node.name).second || leader_ == node.name.value) return;
  if (!leader_.empty()) leader_changes_.push_back(at);
  leader_ = node.name.value;
  while (leader_changes_.size() > kMaxLeaderChanges) leader_changes_.pop_front();
}

void QuorumChecker::evaluate(const Fleet& fleet, const ClusterState& state, const ExpectedMembers& expected, Tick now,
                  Conditions& conditions) const {
  check_galera_quorum(fleet, expected, conditions);
  if (!is_gate_open(state, fact::kQuorateGate)) return;
  check_consul(fleet, expected, now, conditions);
  if (!state.has(fact::kSwarmId)) return;
  // Who leads is asked only every kEngineLook of the agent.
  check_raft_group(count_voters(fleet, expected, protocol::RaftGroup::Swarm), kSwarmReasons, "swarm managers",
               kMaxSwarmRoleAge, kSwarmLeaderTimeout, conditions);
}

void QuorumChecker::check_consul(const Fleet& fleet, const ExpectedMembers& expected, Tick now,
                            Conditions& conditions) const {
  check_raft_group(count_voters(fleet, expected, protocol::RaftGroup::Consul), kConsulReasons, "Consul voters",
               Duration{0}, kRaftCriticalAfter, conditions);
  const auto recent =
      std::ranges::count_if(leader_changes_, [&](Tick at) { return now - at <= kLeaderChangesWindow; });
  if (static_cast<std::size_t>(recent) < kLeaderChangesWarning) return;
  conditions.warn(Reason::ConsulLeaderFlapping, fmt::format("Consul's leader changed {} times in {}",
                                                       recent, format_duration(kLeaderChangesWindow)));
}

}  // namespace skep::coordinator
