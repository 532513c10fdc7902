// No majority is given up by our own action: a permit is given only where all other members serve,
// and Consul's servers and the swarm's managers go on without that node; and no manager is demoted
// whom the others need.

#include <algorithm>
#include <utility>

#include "agent/health/limits.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;

// A member that has just gone is known to the coordinator only after its silence; a voter that has
// gone besides only after its agent's next look.
constexpr Duration kMemberDetectionDelay = 8s;
constexpr Duration kVoterDetectionDelay = kMemberDetectionDelay + agent::kConsulProbeInterval;
// Consul takes dead servers off its raft by itself (autopilot, cleanup_dead_servers), which the
// model leaves out.
constexpr Duration kAutopilotCleanupDelay = 60s;
constexpr Duration kManagerDetectionDelay = kMemberDetectionDelay + agent::kDockerProbeInterval;

/// Whom skep.yaml does not name nobody waits for; as a voter it counts all the same.
bool is_configured(const WorldState& world, const NodeId& node) {
  const auto& nodes = world.coordinator.loaded_config().nodes;
  return std::ranges::find(nodes, node, &coordinator::NodeConfig::name) != nodes.end();
}

/// Of one raft, as far as it is known.
struct Votes {
  std::size_t all = 0;
  std::size_t alive = 0;
  std::size_t others = 0;   // there, and not on the node that is disrupted
  std::size_t configured = 0;    // in skep.yaml
  std::size_t awaited = 0;  // named, and not there

  void count(bool is_alive, bool is_other, bool is_configured) {
    ++all;
    alive += is_alive ? 1 : 0;
    others += is_alive && is_other ? 1 : 0;
    configured += is_configured ? 1 : 0;
    awaited += is_configured && !is_alive ? 1 : 0;
  }
  /// Of two none can be spared, and each must be at some time: also where a third was taken out of
  /// skep.yaml, whose vote comes back by no wait.
  bool would_lose_quorum() const {
    const bool unavoidable = all <= 2 || (configured <= 2 && awaited == 0);
    return !unavoidable && 2 * alive > all && 2 * others <= all;
  }
};

Votes voters(const WorldState& world, const NodeId& without) {
  Votes votes;
  for (const auto& [node, machine] : world.machines) {
    if (!world.consul.is_voter(node) || world.consul.last_ran(node) + kAutopilotCleanupDelay < world.now) continue;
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
    const bool is_alive = !member.gone && machine.last_in_swarm() + kManagerDetectionDelay >= world.now;
    votes.count(is_alive, member.name != without.value, is_configured(world, NodeId(member.name)));
  }
  return votes;
}

std::string check_permit(const WorldState& world, const NodeId& holder) {
  const std::string given = holder.value + " was given a permit while ";
  for (const auto& [node, machine] : world.machines) {
    if (node == holder || !is_configured(world, node)) continue;
    if (world.galera.last_synced(node) + kMemberDetectionDelay >= world.now) continue;
    return given + node.value + " did not serve";
  }
  if (voters(world, holder).would_lose_quorum()) return given + "Consul had no majority without it";
  if (managers(world, holder).would_lose_quorum()) return given + "the swarm had no majority without it";
  return "";
}

class QuorumPreserved : public Checker {
 public:
  std::string_view name() const override { return "quorum-preserved"; }
  bool is_rarely_exercised() const override { return true; }

  std::string check(const WorldState& world) override {
    const auto& given = world.recorder.permits;
    const int losses = world.swarm.quorum_losses_by_demotion;
    const bool lost_quorum = losses > std::exchange(losses_, losses);
    if (!world.coordinator.has_current_ledger()) {
      checked_ = given.size();
      return "";
    }
    if (lost_quorum) return "a manager was demoted whom the swarm's majority needed";
    for (; checked_ < given.size(); ++checked_) {
      ++check_count_;
      if (std::string message = check_permit(world, given[checked_]); !message.empty()) return message;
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
