#include "coordinator/health/quorum.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

#include "common/time.h"
#include "coordinator/health/limits.h"
#include "coordinator/model/servers.h"
#include "coordinator/model/serving.h"
#include "coordinator/model/situation.h"

namespace skep::coordinator {
namespace {

/// A manager's role was told so long ago: its engine is asked every 30 s.
constexpr Duration kSwarmRoleLate{35'000};
/// Consul's leader changes only when it is lost; three times in ten minutes is a sick network.
constexpr Duration kLeaderChangesWindow{600'000};
constexpr std::size_t kLeaderChangesWarn = 3;
constexpr std::size_t kLeaderChangesKept = 16;

/// Of the servers, those that do not show this role, and whether one leads.
struct Roll {
  std::size_t all = 0;
  std::size_t there = 0;
  std::size_t excused = 0;  // paused
  bool led = false;
  bool all_heard = true;
  std::string missing;  // "sw2 sw3"
};

Roll roll(const Fleet& fleet, const Expected& expected, protocol::RaftGroup group) {
  Roll found{.all = servers(fleet.nodes.size())};
  for (std::size_t i = 0; i < found.all; ++i) {
    const NodeState& node = fleet.nodes[i];
    const bool heard = node.phase == Phase::Speaking && node.health;
    found.all_heard = found.all_heard && heard;
    if (heard && is_voter(*node.health, group)) {
      ++found.there;
    } else {
      if (expected.paused.contains(node.name)) ++found.excused;
      found.missing += (found.missing.empty() ? "" : " ") + node.name.value;
    }
  }
  // Also one that skep.yaml names as no server any more.
  found.led = std::ranges::any_of(fleet.nodes, [&](const NodeState& node) {
    return node.phase == Phase::Speaking && node.health && is_leader(*node.health, group);
  });
  return found;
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
void look_at_roll(const Roll& seen, const RaftReasons& reasons, const std::string& what,
                  Duration late, Duration leader_patience, Conditions& found) {
  if (seen.there <= seen.all / 2) {
    // After a recovery that left the others out (plan_regain.h) there is a leader all the same.
    found.alarm(reasons.quorum_lost,
                fmt::format("{}: {} of {}, {}; missing {}", what, seen.there, seen.all,
                            seen.led ? "none to spare" : "no majority", seen.missing),
                late + kRolesCritical, late);
    return;
  }
  if (seen.there + seen.excused < seen.all) {
    found.warn(reasons.voters_missing,
               fmt::format("{}: {} of {}, missing {}", what, seen.there, seen.all, seen.missing),
               late + kRolesWarn);
  }
  // Each tells only whether it leads itself, and one whose agent is silent may.  Where nobody does,
  // the others' rooms wait for a leader, and their nodes do not serve.
  if (seen.led || !seen.all_heard) return;
  found.alarm(reasons.no_leader, what + ": no leader", leader_patience, late + kRolesWarn);
}

void look_at_galera(const Fleet& fleet, const Expected& expected, Conditions& found) {
  const auto wanted = expected.members;
  if (wanted == 0) return;
  const auto there =
      static_cast<std::uint32_t>(std::ranges::count_if(fleet.nodes, [&](const NodeState& node) {
        return takes_statements(node, expected.state_uuid);
      }));
  if (there == wanted) return;
  const bool away_by_hand = std::ranges::all_of(fleet.nodes, [&](const NodeState& node) {
    return takes_statements(node, expected.state_uuid) || expected.paused.contains(node.name);
  });
  const std::string words = fmt::format("Galera: {} of {} members serve", there, wanted);
  if (there < wanted / 2 + 1) {
    found.alarm(Reason::MembersMissing, there == 0 ? "Galera: no member serves" : words,
                kOneRecheck, Duration{0});
  } else if (!away_by_hand) {
    found.warn(Reason::MembersMissing, words, kSizeWarns);
  }
}

}  // namespace

void Quorum::take(const NodeState& node, Tick at) {
  if (!node.health->consul_leader) {
    leading_.erase(node.name);
    return;
  }
  // One that was followed calls itself leader until its agent's next look.
  if (!leading_.insert(node.name).second || leader_ == node.name.value) return;
  if (!leader_.empty()) changes_.push_back(at);
  leader_ = node.name.value;
  while (changes_.size() > kLeaderChangesKept) changes_.pop_front();
}

void Quorum::look(const Fleet& fleet, const Record& record, const Expected& expected, Tick now,
                  Conditions& found) const {
  look_at_galera(fleet, expected, found);
  if (!opened(record, fact::kQuorateGate)) return;
  look_at_consul(fleet, expected, now, found);
  if (!record.has(fact::kSwarmId)) return;
  // Who leads is asked only every kEngineLook of the agent.
  look_at_roll(roll(fleet, expected, protocol::RaftGroup::Swarm), kSwarmReasons, "swarm managers",
               kSwarmRoleLate, kSwarmLeader, found);
}

void Quorum::look_at_consul(const Fleet& fleet, const Expected& expected, Tick now,
                            Conditions& found) const {
  look_at_roll(roll(fleet, expected, protocol::RaftGroup::Consul), kConsulReasons, "Consul voters",
               Duration{0}, kRolesCritical, found);
  const auto lately =
      std::ranges::count_if(changes_, [&](Tick at) { return now - at <= kLeaderChangesWindow; });
  if (static_cast<std::size_t>(lately) < kLeaderChangesWarn) return;
  found.warn(Reason::ConsulLeaderFlapping, fmt::format("Consul's leader changed {} times in {}",
                                                       lately, minutes(kLeaderChangesWindow)));
}

}  // namespace skep::coordinator
