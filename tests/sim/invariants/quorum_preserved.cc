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
constexpr Duration kKnown = 8s;
constexpr Duration kVoterKnown = kKnown + agent::kConsulLook;
// Consul takes dead servers off its raft by itself (autopilot, cleanup_dead_servers), which the
// model leaves out.
constexpr Duration kCleanedUp = 60s;
constexpr Duration kManagerKnown = kKnown + agent::kEngineLook;

/// Whom skep.yaml does not name nobody waits for; as a voter it counts all the same.
bool is_named(const Truth& truth, const NodeId& node) {
  const auto& nodes = truth.coordinator.as_read().nodes;
  return std::ranges::find(nodes, node, &coordinator::NodeConfig::name) != nodes.end();
}

/// Of one raft, as far as it is known.
struct Votes {
  std::size_t all = 0;
  std::size_t there = 0;
  std::size_t others = 0;   // there, and not on the node that is disrupted
  std::size_t named = 0;    // in skep.yaml
  std::size_t awaited = 0;  // named, and not there

  void count(bool is_there, bool is_other, bool is_named) {
    ++all;
    there += is_there ? 1 : 0;
    others += is_there && is_other ? 1 : 0;
    named += is_named ? 1 : 0;
    awaited += is_named && !is_there ? 1 : 0;
  }
  /// Of two none can be spared, and each must be at some time: also where a third was taken out of
  /// skep.yaml, whose vote comes back by no wait.
  bool fall() const {
    const bool spares_none = all <= 2 || (named <= 2 && awaited == 0);
    return !spares_none && 2 * there > all && 2 * others <= all;
  }
};

Votes voters(const Truth& truth, const NodeId& without) {
  Votes votes;
  for (const auto& [node, site] : truth.sites) {
    if (!truth.consul.votes(node) || truth.consul.last_ran(node) + kCleanedUp < truth.now) continue;
    const bool is_there = truth.consul.last_ran(node) + kVoterKnown >= truth.now;
    votes.count(is_there, node != without, is_named(truth, node));
  }
  return votes;
}

Votes managers(const Truth& truth, const NodeId& without) {
  Votes votes;
  for (const auto& [id, member] : truth.swarm.members) {
    if (!member.manager) continue;
    const Site& site = *truth.sites.at(NodeId(member.name));
    const bool is_there = !member.gone && site.last_in_swarm() + kManagerKnown >= truth.now;
    votes.count(is_there, member.name != without.value, is_named(truth, NodeId(member.name)));
  }
  return votes;
}

std::string given_up_by_permit(const Truth& truth, const NodeId& holder) {
  const std::string given = holder.value + " was given a permit while ";
  for (const auto& [node, site] : truth.sites) {
    if (node == holder || !is_named(truth, node)) continue;
    if (truth.galera.last_synced(node) + kKnown >= truth.now) continue;
    return given + node.value + " did not serve";
  }
  if (voters(truth, holder).fall()) return given + "Consul had no majority without it";
  if (managers(truth, holder).fall()) return given + "the swarm had no majority without it";
  return "";
}

class Majority : public Checker {
 public:
  std::string_view name() const override { return "quorum-preserved"; }
  bool is_rarely_exercised() const override { return true; }

  std::string look(const Truth& truth) override {
    const auto& given = truth.witness.permits;
    const int fell = truth.swarm.fell_by_demotion;
    const bool falls = fell > std::exchange(fell_, fell);
    if (!truth.coordinator.ledger_is_right()) {
      seen_ = given.size();
      return "";
    }
    if (falls) return "a manager was demoted whom the swarm's majority needed";
    for (; seen_ < given.size(); ++seen_) {
      ++looked_at_;
      if (std::string words = given_up_by_permit(truth, given[seen_]); !words.empty()) return words;
    }
    return "";
  }

 private:
  std::size_t seen_ = 0;
  int fell_ = 0;
};

}  // namespace

std::unique_ptr<Checker> check_majority() {
  return std::make_unique<Majority>();
}

}  // namespace skep::sim
