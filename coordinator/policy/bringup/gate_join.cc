// May this node start MariaDB now?
//
// A joiner gets its data from a Synced member, its donor: either the write sets that it missed
// (IST) or a full copy (SST), which first deletes what it had. Galera gives a joiner a vote as soon
// as it connects, long before it has the data. Hence the invariant: joiners never outnumber the
// Synced members. Otherwise, if one member with two joiners were cut off, the joiners would keep
// the quorum without any data. After a power cut they would come back as an empty cluster, and the
// member would replace its rows with their copy (galera.md 2.4).
//
// A node first waits for its turn, is then allowed to join (fact::kJoinAllowed), and is a member
// (fact::kMember) once it was seen Synced. An outage recovery withdraws both facts. The gate also
// holds back a node whose SST would not fit, or whose data must not meet the cluster's.

#include "coordinator/policy/bringup/gate_join.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/machine_name.h"
#include "common/reasons/backup.h"
#include "common/reasons/galera.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/bringup/plan_bootstrap.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/gate_recovery.h"
#include "coordinator/policy/recovery/restore.h"
#include "coordinator/policy/recovery/resync.h"
#include "protocol/reconciler_names.h"

namespace skep::coordinator {
namespace {

/// Returns the Synced member with the least data, or null if none has reported a size.
/// Galera chooses the donor, so only a copy that does not fit from any of them is sure to fail.
const NodeState* smallest_donor(const PolicyInput& input) {
  const NodeState* smallest = nullptr;
  for (const NodeState& node : input.fleet.nodes) {
    if (!is_synced(node, input.state.get(fact::kStateUuid)) || data_size(node).count == 0) continue;
    if (smallest == nullptr || data_size(node) < data_size(*smallest)) smallest = &node;
  }
  return smallest;
}

/// Refuses if an SST would not fit on the node's volume. It would fill the volume, fail and start
/// again, occupying a donor each time. Passes if a size is unknown.
Gate gate_disk_space(const PolicyInput& input, const NodeState& node) {
  const NodeState* donor = node.health && !node.arbitrator ? smallest_donor(input) : nullptr;
  if (donor == nullptr || !node.health->volumes.contains("mysql")) return Gate::pass();
  const protocol::Volume& volume = node.health->volumes.at("mysql");
  const Bytes data = data_size(*donor);
  // An SST frees the space of the old data, but a new machine has none, and a restore keeps it.
  const bool frees_nothing =
      input.state.has(fact::kNeverJoined.of(node.name)) || predates_restore(input.state, node.name);
  const Bytes usable = frees_nothing ? volume.available() : volume.size;
  if (volume.size.count == 0 || data <= usable) return Gate::pass();
  if (predates_restore(input.state, node.name) && data <= volume.size) {
    return Gate::refuse(
        Reason::DiskTooSmall,
        fmt::format("the restored data needs {}, but only {} is free beside the old "
                    "data. Enlarge the disk, or see `skep set-aside list {}`",
                    format_bytes(data), format_bytes(usable), configured_name(node.name).value));
  }
  const NodeConfig* machine = find_in_roster(input.config.nodes, node.name);
  const bool replacing = machine != nullptr && machine->listing == Listing::Replacement;
  return Gate::refuse(
      Reason::DiskTooSmall,
      fmt::format("the disk is too small: {} has {} of data, but the mysql volume holds only {}. "
                  "Enlarge it (see `disks` in `man skep.yaml`), or {}move to a larger disk with "
                  "`skep replace {}`",
                  donor->name.value, format_bytes(data), format_bytes(usable),
                  replacing ? "abort and then " : "", configured_name(node.name).value));
}

/// Returns whether the node had its turn, but lacks the space to set its inconsistent data aside.
/// It stays stopped until the operator acts, so the other joiners go first.
bool is_held_for_space(const PolicyInput& input, const NodeState& node) {
  const ReconcilerStatus* galera = node.reconciler(protocol::reconciler::kGalera);
  if (galera == nullptr || galera->report.reason != Reason::NoSpaceToSetAside) return false;
  const bool had_its_turn =
      is_member(input.state, node.name) || is_join_allowed(input.state, node.name);
  return had_its_turn && reports_member_down(node);
}

/// Returns whether the node may still have, or run on, the data that a restore has replaced. That
/// is ruled out once it is stopped and has examined its data in the restore's epoch or later.
bool has_data_from_before_restore(const ClusterState& state, const NodeState& node) {
  return predates_restore(state, node.name) &&
         (!node.health || node.health->galera.container_running ||
          node.position_findings().epoch < state.get(fact::kRestoreEpoch));
}

/// Returns whether the node could use a turn now. One that could not must not hold up the others.
bool may_join(const PolicyInput& input, const NodeState& node) {
  if (has_data_from_before_restore(input.state, node)) return false;
  const bool is_leaving =
      is_retiring(input.state, node.name) && is_detached(input.state, node.name);
  if (is_leaving || is_member(input.state, node.name) || is_paused(input.state, node.name))
    return false;
  const bool can_start = node.phase == Phase::Online &&
                         verified_stage(node, true) >= protocol::Stage::Networked &&
                         !stuck_error(node, input.now.tick);
  if (!can_start || !gate_excluded(input, node).open) return false;
  return gate_disk_space(input, node).open && !is_held_for_space(input, node);
}

/// True even while MariaDB is not running, because the agent keeps restarting it, and while the
/// agent is offline, because MariaDB may run without it. Either way the node can appear and vote.
bool is_joining(const PolicyInput& input, const NodeState& node) {
  return !is_member(input.state, node.name) && is_join_allowed(input.state, node.name);
}

/// A restarted member may turn out to need an SST, so it counts as a joiner until it has caught up.
bool is_catching_up(const PolicyInput& input, const NodeState& node) {
  const bool running =
      node.phase == Phase::Online && node.health && node.health->galera.container_running;
  return is_member(input.state, node.name) && running && !node.arbitrator &&
         !holds_data(node, input.state.get(fact::kStateUuid));
}

/// Returns the nodes that may vote without having the data. A node that is held for space stays
/// stopped. One that a resync's donor sees only looks like a joiner, as its agent cannot log in.
std::vector<NodeId> joiners(const PolicyInput& input) {
  std::vector<NodeId> all;
  for (const NodeState& node : input.fleet.nodes) {
    if (is_held_for_space(input, node) || is_seen_by_resync_donor(input, node)) continue;
    if (is_joining(input, node) || is_catching_up(input, node)) all.push_back(node.name);
  }
  return all;
}

/// Returns whether the member is stopped, and lost its state in an SST or a schema change.
bool has_lost_state(const PolicyInput& input, const NodeState& node) {
  return is_member(input.state, node.name) && !is_paused(input.state, node.name) &&
         reports_member_down(node) && node.galera_findings().stateless;
}

/// Members that lost their state take their SSTs one at a time, in node order. They do not count
/// as joiners until they run, so without an order all would pass the gate at the same moment.
bool is_queued_for_sst(const PolicyInput& input, const NodeState& node) {
  for (const NodeState& other : input.fleet.nodes) {
    if (&other == &node) return false;
    const bool eligible = !stuck_error(other, input.now.tick) && gate_disk_space(input, other).open;
    if (has_lost_state(input, other) && eligible && !is_held_for_space(input, other)) return true;
  }
  return false;
}

/// Until the cluster is bootstrapped, only the node that the open bootstrap intent names may start.
Gate gate_before_bootstrap(const PolicyInput& input, const NodeState& node) {
  const Epoch epoch = input.state.get(fact::kEpoch);
  const Intent* bootstrap = bootstrap_intent(input.state, epoch);
  if (bootstrap != nullptr && bootstrap->state == IntentState::Open) {
    // Check again: an old copy of the ledger may show a first bootstrap as open that ended long
    // ago. The nodes have data then, and we would wait for that bootstrap forever.
    auto unknown = check_unknown_data(bootstrap_history(input.state), recovered_positions(input));
    if (unknown) return *unknown;
    if (bootstrap->node == node.name) return Gate::pass();
    const NodeState* bootstrap_node = input.fleet.find(bootstrap->node);
    std::string message = fmt::format("waiting for {} to bootstrap the cluster (epoch {})",
                                      bootstrap->node.value, epoch);
    const bool online = bootstrap_node != nullptr && bootstrap_node->phase == Phase::Online;
    return online ? Gate::wait(Reason::BootstrapInProgress, std::move(message))
                  : wait_for_node(input, Reason::BootstrapInProgress, message, bootstrap->node);
  }
  const BootstrapDecision choice = decide_bootstrap(input);
  return choice.gate.open
             ? Gate::wait(Reason::AwaitingBootstrap, "waiting for the bootstrap to start")
             : choice.gate;
}

/// The gate for a member, or for a node that was allowed to join. It normally stays open, so that
/// the agent can restart MariaDB without the coordinator.
Gate gate_admitted_node(const PolicyInput& input, const NodeState& node) {
  // The data may have grown since the join was allowed. Do not retry an SST that cannot fit.
  const bool is_between_attempts =
      is_joining(input, node) && node.health && !node.health->galera.container_running;
  if (is_between_attempts) {
    if (Gate gate = gate_disk_space(input, node); !gate.open) return gate;
  }
  // Without a Primary, Galera needs every member of the last view in order to restore it.
  const bool has_synced_member =
      membership(input.fleet, input.state.get(fact::kStateUuid)).highest_seqno >= 0;
  // A member that needs an SST votes without data, like a new node, so it waits for a turn again.
  const bool needs_turn = has_lost_state(input, node) || is_held_for_space(input, node);
  if (!has_synced_member || !needs_turn) return Gate::pass();
  if (Gate gate = gate_disk_space(input, node); !gate.open) return gate;
  if (!would_joiners_outvote(input) && !is_queued_for_sst(input, node)) return Gate::pass();
  return Gate::wait(Reason::AwaitingJoinTurn,
                    "waiting for another state transfer to finish; this member needs an SST");
}

}  // namespace

Bytes data_size(const NodeState& node) {
  const auto volume = node.health->volumes.find("mysql");
  const Bytes bytes = node.health->galera.transfer.bytes;
  return volume == node.health->volumes.end() ? bytes : std::min(bytes, volume->second.used);
}

std::optional<Duration> estimate_copy_time(const PolicyInput& input) {
  const NodeState* donor = smallest_donor(input);
  const std::uint64_t rate = input.state.get(fact::kCopyRate);
  if (donor == nullptr || rate == 0) return std::nullopt;
  return std::chrono::seconds(data_size(*donor).count / rate);
}

bool is_member(const ClusterState& state, const NodeId& node) {
  return state.get(fact::kMember.of(node)) == current_incarnation(state);
}

bool is_join_allowed(const ClusterState& state, const NodeId& node) {
  return state.get(fact::kJoinAllowed.of(node)) == current_incarnation(state);
}

const NodeState* next_joiner(const PolicyInput& input) {
  // A join in progress keeps the turn. If that node is offline or stuck, another may go ahead, but
  // the first still counts as a joiner.
  for (const NodeState& node : input.fleet.nodes) {
    if (is_join_allowed(input.state, node.name) && may_join(input, node)) return &node;
  }
  if (would_joiners_outvote(input)) return nullptr;
  for (const NodeState& node : input.fleet.nodes) {
    if (may_join(input, node)) return &node;
  }
  return nullptr;
}

bool would_joiners_outvote(const PolicyInput& input) {
  const std::string& uuid = input.state.get(fact::kStateUuid);
  const auto with_data = std::ranges::count_if(
      input.fleet.nodes, [&](const NodeState& node) { return is_synced(node, uuid); });
  return std::ssize(joiners(input)) + 1 > with_data;
}

Gate gate_join(const PolicyInput& input, const NodeState& node) {
  if (!is_gate_open(input.state, fact::kBootstrapGate)) return gate_before_bootstrap(input, node);
  const ClusterState& state = input.state;
  const std::string& uuid = input.state.get(fact::kStateUuid);
  if (is_member(state, node.name) || is_join_allowed(state, node.name))
    return gate_admitted_node(input, node);
  // From here on the gate is closed, and the rest only finds the reason. It opens when begin_join()
  // in plan.cc has recorded the turn, so that a restarted coordinator counts this joiner too.
  if (has_data_from_before_restore(state, node))
    return Gate::wait(Reason::AwaitingRestoredData, "setting aside the data from before a restore");
  if (Gate gate = gate_excluded(input, node); !gate.open) return gate;
  if (membership(input.fleet, uuid).highest_seqno < 0) {
    return Gate::wait(Reason::AwaitingDonor, "waiting for a Synced member to act as donor");
  }
  if (Gate gate = gate_disk_space(input, node); !gate.open) return gate;
  const NodeState* joiner = next_joiner(input);
  if (joiner == nullptr && would_joiners_outvote(input)) {
    return Gate::wait(
        Reason::TooManyJoiners,
        "waiting for " + join_names(joiners(input)) +
            " to finish joining; more joiners would outvote the members that have the data");
  }
  // The node gets its turn only when it is networked.
  if (joiner == nullptr || joiner->name == node.name) {
    return Gate::wait(Reason::AwaitingJoinTurn, "waiting for the overlay network before joining");
  }
  return Gate::wait(Reason::AwaitingJoinTurn, "waiting for " + joiner->name.value +
                                                  " to join first (one state transfer at a time)");
}

}  // namespace skep::coordinator
