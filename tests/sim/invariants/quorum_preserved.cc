// Skep never causes a loss of quorum. It issues a permit only if all other members are serving, and
// Consul and the swarm keep their quorum without the node. It never demotes a manager that the
// quorum needs.

#include <algorithm>
#include <utility>

#include "agent/health/limits.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;

// Noticing a lost voter or manager takes an additional probe interval.
constexpr Duration kVoterDetectionDelay = kMemberDetectionDelay + agent::kConsulProbeInterval;
// The real Consul removes dead servers (autopilot's cleanup_dead_servers). The model does not.
constexpr Duration kAutopilotCleanupDelay = 60s;
constexpr Duration kManagerDetectionDelay = kMemberDetectionDelay + agent::kDockerProbeInterval;

/// Skep does not wait for a node that is not in its roster, but that node's vote still counts.
bool is_configured(const WorldState& world, const NodeId& node) {
  return std::ranges::count(world.coordinator.roster(), node) > 0;
}

/// The voters of one Raft cluster, as far as the coordinator can know them.
struct Votes {
  std::size_t all = 0;
  std::size_t alive = 0;
  std::size_t others = 0;      // Alive, and not on the disrupted node.
  std::size_t configured = 0;  // Listed in skep.yaml.
  std::size_t awaited = 0;     // Configured but not alive.

  void count(bool is_alive, bool is_other, bool is_configured) {
    ++all;
    alive += is_alive ? 1 : 0;
    others += is_alive && is_other ? 1 : 0;
    configured += is_configured ? 1 : 0;
    awaited += is_configured && !is_alive ? 1 : 0;
  }
  /// With only two voters, a brief loss is unavoidable and therefore allowed. That includes the
  /// case of a third voter that was removed from skep.yaml, since waiting will not bring it back.
  bool would_lose_quorum() const {
    const bool unavoidable = all <= 2 || (configured <= 2 && awaited == 0);
    return !unavoidable && 2 * alive > all && 2 * others <= all;
  }
};

Votes voters(const WorldState& world, const NodeId& without) {
  Votes votes;
  for (const auto& [node, machine] : world.machines) {
    if (!world.consul.is_voter(node) ||
        world.consul.last_ran(node) + kAutopilotCleanupDelay < world.now)
      continue;
    const bool is_alive = world.consul.last_ran(node) + kVoterDetectionDelay >= world.now;
    votes.count(is_alive, node != without, is_configured(world, node));
  }
  return votes;
}

Votes managers(const WorldState& world, const NodeId& without) {
  Votes votes;
  for (const auto& [id, member] : world.swarm.members) {
    if (!member.manager) continue;
    const SimMachine& machine = *world.machines.at(NodeId(member.name));
    const bool is_alive =
        !member.gone && machine.last_in_swarm() + kManagerDetectionDelay >= world.now;
    votes.count(is_alive, member.name != without.value, is_configured(world, NodeId(member.name)));
  }
  return votes;
}

std::string check_permit(const WorldState& world, const NodeId& holder) {
  const std::string given = holder.value + " was given a permit while ";
  for (const auto& [node, machine] : world.machines) {
    if (node == holder || !is_configured(world, node)) continue;
    // A replacement that has not joined yet, or a machine that has left, is not a member.
    const coordinator::Ledger& ledger = world.coordinator.ledger();
    if (ledger.has(coordinator::fact::kNeverJoined.of(node)) ||
        ledger.has(coordinator::fact::kHasLeft.of(node)))
      continue;
    if (world.is_known_out(node)) return given + node.value + " was not serving";
  }
  if (voters(world, holder).would_lose_quorum()) return given + "Consul had no majority without it";
  if (managers(world, holder).would_lose_quorum())
    return given + "the swarm had no majority without it";
  return "";
}

/// The agent connects to every manager right before a demotion. It cannot know of one that fails
/// while the request is under way.
bool has_manager_just_failed(const WorldState& world) {
  constexpr Duration kRequestDuration = 1s;
  return std::ranges::any_of(world.swarm.members, [&](const auto& entry) {
    const auto& member = entry.second;
    return member.manager && !member.up && !member.gone &&
           world.machines.at(NodeId(member.name))->last_in_swarm() + kRequestDuration >= world.now;
  });
}

class QuorumPreserved : public Checker {
 public:
  std::string_view name() const override { return "quorum-preserved"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const auto& given = world.recorder.permits;
    const int losses = world.swarm.quorum_losses_by_demotion;
    const bool lost_quorum = losses > std::exchange(losses_, losses);
    if (lost_quorum && !has_manager_just_failed(world))
      return "demoting a manager cost the swarm its quorum";
    for (; checked_ < given.size(); ++checked_) {
      ++check_count_;
      if (std::string message = check_permit(world, given[checked_]); !message.empty())
        return message;
    }
    return "";
  }

 private:
  std::size_t checked_ = 0;
  int losses_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_quorum_preserved() {
  return std::make_unique<QuorumPreserved>();
}

}  // namespace skep::sim
