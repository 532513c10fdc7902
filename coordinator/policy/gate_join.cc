#include "coordinator/policy/gate_join.h"

#include <algorithm>
#include <utility>

#include "coordinator/model/serving.h"
#include "coordinator/policy/gate_bootstrap.h"
#include "coordinator/policy/pause.h"
#include "coordinator/policy/plan_bootstrap.h"
#include "coordinator/policy/plan_recover.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {
namespace {

/// Files with holes (page compression) count for more than they take: never above the volume's use.
Bytes data_of(const NodeState& node) {
  const auto volume = node.health->volumes.find("mysql");
  const Bytes bytes = node.health->galera.transfer.bytes;
  return volume == node.health->volumes.end() ? bytes : std::min(bytes, volume->second.used);
}

/// The smallest data of those who could hand it on; null: nobody has told of it.
const NodeState* least_data(const Situation& situation) {
  const NodeState* least = nullptr;
  for (const NodeState& node : situation.fleet.nodes) {
    if (!in_primary(node, situation.record.get(fact::kStateUuid)) || data_of(node).count == 0)
      continue;
    if (least == nullptr || data_of(node) < data_of(*least)) least = &node;
  }
  return least;
}

/// Closed where a copy of the data would fill its volume before it is whole.
Gate gate_room(const Situation& situation, const NodeState& node) {
  const NodeState* donor = node.health ? least_data(situation) : nullptr;
  if (donor == nullptr || !node.health->volumes.contains("mysql")) return Gate::go();
  const Bytes size = node.health->volumes.at("mysql").size;
  const Bytes data = data_of(*donor);
  if (size.count == 0 || data <= size) return Gate::go();
  const std::string& name = node.name.value;
  return Gate::refuse(Reason::DiskTooSmall,
                      "its disk is too small: the data is " + words(data) + " on " +
                          donor->name.value + ", and volume mysql of " + name + " has " +
                          words(size) +
                          " in all. Enlarge that volume (skep.yaml(5), disks), or exchange the " +
                          "machine for one with a larger disk: `skep replace " + name + "`");
}

bool may_join(const Situation& situation, const NodeState& node) {
  return !is_member(situation.record, node.name) && !paused(situation.record, node.name) &&
         node.phase == Phase::Speaking && stage_of(node, true) >= protocol::Stage::Networked &&
         !stuck(node, situation.now.tick) && gate_left_out(situation, node).open &&
         gate_room(situation, node).open;
}

/// It was told to join and is no member yet; its agent starts its member whenever that ends.
bool joins_unfinished(const Situation& situation, const NodeState& node) {
  return !is_member(situation.record, node.name) && join_begun(situation.record, node.name);
}

/// A member that runs and has yet to be brought up to the others: it may turn out to need a whole
/// copy, and is then worth no more in a view than one that joins for the first time.
bool catches_up(const Situation& situation, const NodeState& node) {
  const bool runs =
      node.phase == Phase::Speaking && node.health && node.health->galera.container_running;
  return is_member(situation.record, node.name) && runs &&
         !holds_data(node, situation.record.get(fact::kStateUuid));
}

std::vector<NodeId> joiners(const Situation& situation) {
  std::vector<NodeId> all;
  for (const NodeState& node : situation.fleet.nodes) {
    if (joins_unfinished(situation, node) || catches_up(situation, node)) all.push_back(node.name);
  }
  return all;
}

/// A member whose state went in a transfer or a schema change, and which does not run now.
bool lost_its_state(const Situation& situation, const NodeState& node) {
  const bool rests =
      node.phase == Phase::Speaking && node.health && !node.health->galera.container_running;
  return is_member(situation.record, node.name) && !paused(situation.record, node.name) && rests &&
         node.galera_findings().stateless;
}

/// Of several that lost their state one takes its copy, the first of the YAML that can.
bool goes_after_another(const Situation& situation, const NodeState& node) {
  for (const NodeState& other : situation.fleet.nodes) {
    if (&other == &node) return false;
    const bool can = !stuck(other, situation.now.tick) && gate_room(situation, other).open;
    if (lost_its_state(situation, other) && can) return true;
  }
  return false;
}

Gate before_the_seed(const Situation& situation, const NodeState& node) {
  const Epoch epoch = situation.record.get(fact::kEpoch);
  const Intent* seed = seed_intent(situation.record, epoch);
  if (seed != nullptr && seed->state == IntentState::Open) {
    auto unknown = unknown_data(history_of(situation.record), censuses(situation));
    if (unknown) return *unknown;
    if (seed->node == node.name) return Gate::go();
    const NodeState* seeder = situation.fleet.find(seed->node);
    std::string words =
        "waits for " + seed->node.value + ", which seeds epoch " + std::to_string(epoch);
    const bool speaks = seeder != nullptr && seeder->phase == Phase::Speaking;
    return speaks ? Gate::wait(Reason::BootstrapInProgress, std::move(words))
                  : held_up(situation, Reason::BootstrapInProgress, words, seed->node);
  }
  const SeedChoice choice = who_seeds(situation);
  return choice.gate.open
             ? Gate::wait(Reason::AwaitingBootstrap, "waits for the seed, which is about to begin")
             : choice.gate;
}

}  // namespace

bool is_member(const Record& record, const NodeId& node) {
  return record.get(fact::kMember.of(node)) == round_of(record);
}

bool join_begun(const Record& record, const NodeId& node) {
  return record.get(fact::kJoinAllowed.of(node)) == round_of(record);
}

const NodeState* who_joins(const Situation& situation) {
  for (const NodeState& node : situation.fleet.nodes) {
    if (join_begun(situation.record, node.name) && may_join(situation, node)) return &node;
  }
  if (outvoted_by_joiners(situation)) return nullptr;
  for (const NodeState& node : situation.fleet.nodes) {
    if (may_join(situation, node)) return &node;
  }
  return nullptr;
}

bool outvoted_by_joiners(const Situation& situation) {
  const std::string& uuid = situation.record.get(fact::kStateUuid);
  const auto with_data = std::ranges::count_if(
      situation.fleet.nodes, [&](const NodeState& node) { return in_primary(node, uuid); });
  return std::ssize(joiners(situation)) + 1 > with_data;
}

Gate gate_join(const Situation& situation, const NodeState& node) {
  if (!opened(situation.record, fact::kBootstrapGate)) return before_the_seed(situation, node);
  const Record& record = situation.record;
  const std::string& uuid = situation.record.get(fact::kStateUuid);
  if (is_member(record, node.name) || join_begun(record, node.name)) {
    // Without a Primary the last view must come back, and that only as a whole.
    const bool primary = membership(situation.fleet, uuid).best >= 0;
    if (!primary || !lost_its_state(situation, node)) return Gate::go();
    if (Gate gate = gate_room(situation, node); !gate.open) return gate;
    if (!outvoted_by_joiners(situation) && !goes_after_another(situation, node)) return Gate::go();
    return Gate::wait(
        Reason::AwaitingJoinTurn,
        "waits for another copy to end: it lost its state in a transfer or a schema change");
  }
  if (Gate gate = gate_left_out(situation, node); !gate.open) return gate;
  if (membership(situation.fleet, uuid).best < 0) {
    return Gate::wait(Reason::AwaitingDonor, "waits for a Synced donor: no member is one now");
  }
  if (Gate gate = gate_room(situation, node); !gate.open) return gate;
  const NodeState* joins = who_joins(situation);
  if (joins == nullptr && outvoted_by_joiners(situation)) {
    return Gate::wait(Reason::TooManyJoiners,
                      "waits for a joiner to end (" + joined(joiners(situation)) +
                          "): with one more they would outvote the members that hold the data");
  }
  // Its turn is in the ledger before it hears of it; that wants the node networked in this run.
  if (joins == nullptr || joins->name == node.name) {
    return Gate::wait(Reason::AwaitingJoinTurn,
                      "waits for its turn, which comes once it is networked");
  }
  return Gate::wait(Reason::AwaitingJoinTurn, "waits for its turn: " + joins->name.value +
                                                  " joins first, one state transfer at a time");
}

}  // namespace skep::coordinator
