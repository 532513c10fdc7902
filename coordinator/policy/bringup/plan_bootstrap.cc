#include "coordinator/policy/bringup/plan_bootstrap.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "common/reasons/policy.h"
#include "coordinator/model/nodes/report.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/gate_recovery.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/recovery/restore.h"

namespace skep::coordinator {
namespace {

using protocol::ReconcilerState;
using protocol::Stage;

/// Returns the lowest position that this recovery has bootstrapped from. Even an interrupted
/// attempt has assigned seqnos that mean something else on the excluded nodes.
Position divergence_point(const ClusterState& state, const Intent& open, Position from) {
  for (const Intent& entry : state.intents) {
    const auto* bootstrap = std::get_if<BootstrapIntent>(&entry.params);
    if (bootstrap == nullptr || bootstrap->epoch < intent_epoch(open) || !bootstrap->from) continue;
    from.seqno = std::min(from.seqno, bootstrap->from->seqno);
  }
  return from;
}

/// Returns the facts that mark the cluster as bootstrapped, with `first` as its only member.
Put bootstrapped_facts(const PolicyInput& input, const NodeId& first, const std::string& uuid,
                       const std::optional<Position>& from = {}) {
  const Incarnation incarnation = current_incarnation(input.state);
  Put put{{{fact::kStateUuid, uuid},
           {fact::kBootstrapGate, incarnation},
           {fact::kLastMember, kUnset},
           {fact::kMember.of(first), incarnation},
           {fact::kExcluded.of(first), kUnset},
           {fact::kPredatesRestore.of(first), kUnset},
           {fact::kMemberBeforeRecovery.of(first), kUnset}}};
  if (input.fleet.nodes.size() == 1)
    put.facts.set(fact::kFormedEpoch, input.state.get(fact::kEpoch));
  const Intent* open = open_recovery(input.state);
  const auto common = input.state.find(fact::kLastCommonPosition);
  for (const NodeId& node : open == nullptr ? std::vector<NodeId>{} : excluded_nodes(*open)) {
    const auto excluded = fact::kExcluded.of(node);
    // A node that has not rejoined since an earlier exclusion diverged at that earlier position.
    if (node == first || input.state.get(excluded).diverged_at) continue;
    if (from) {
      put.facts.set(excluded,
                    Exclusion{common.value_or(divergence_point(input.state, *open, *from))});
    } else {
      put.facts.unset(excluded);  // A Primary was already running, so nothing diverged.
    }
  }
  if (common) put.facts.unset(fact::kLastCommonPosition);
  return put;
}

const Intent* open_bootstrap(const PolicyInput& input) {
  const Intent* bootstrap = bootstrap_intent(input.state, input.state.get(fact::kEpoch));
  return bootstrap != nullptr && bootstrap->state == IntentState::Open ? bootstrap : nullptr;
}

std::string synced_uuid(const NodeState& node) {
  if (node.phase != Phase::Online || !node.health) return {};
  const protocol::GaleraSample& sample = node.health->galera;
  const bool synced =
      sample.answered && sample.cluster_status == "Primary" && sample.state == "Synced";
  const bool real =
      parse_position(sample.state_uuid + ":0") && sample.state_uuid != protocol::kZeroUuid;
  return synced && real ? sample.state_uuid : std::string{};
}

/// The seqnos above `common` are about to be reused, so excluded nodes now diverge there at latest.
void lower_divergence_points(const ClusterState& state, const Position& common, Put& put) {
  for (const NodeId& node : state.facts.nodes_with(fact::kExcluded)) {
    const auto excluded = fact::kExcluded.of(node);
    const auto& diverged = state.get(excluded).diverged_at;
    if (diverged && diverged->seqno > common.seqno) put.facts.set(excluded, Exclusion{common});
  }
}

/// Returns the entries that start a bootstrap. If nodes are excluded, the Galera cluster is renamed
/// so that they cannot rejoin on their own. That must not happen earlier, because a Primary
/// Component that restores itself keeps the old name.
std::vector<Entry> bootstrap_entries(const PolicyInput& input, Intent bootstrap,
                                     const BootstrapDecision& choice) {
  const Epoch epoch = input.state.get(fact::kEpoch);
  Put put;
  const Intent* open = open_recovery(input.state);
  const bool excludes_nodes = open != nullptr && !excluded_nodes(*open).empty();
  if (excludes_nodes) put.facts.set(fact::kGroupEpoch, epoch);
  std::vector<NodeId> force_sst = choice.divergence.force_sst;
  if (excludes_nodes && choice.divergence.force_sst_on_excluded) {
    std::ranges::copy(excluded_nodes(*open), std::back_inserter(force_sst));
  }
  for (const NodeId& node : force_sst) {
    put.facts.set(fact::kForceSstEpoch.of(node), epoch);
    put.facts.unset(fact::kMember.of(node));  // It may be left from an earlier incarnation.
  }
  // Persist this now. If the bootstrap is interrupted, the node no longer reports the divergence.
  const std::int64_t common = choice.divergence.last_common;
  if (common >= 0)
    put.facts.set(fact::kLastCommonPosition, Position{choice.source->from->uuid, common});
  // Once another node has run, the last member to stop may no longer have every row.
  const NodeId& last = input.state.get(fact::kLastMember);
  if (!last.empty() && last != bootstrap.node) put.facts.unset(fact::kLastMember);
  const auto& from = choice.source->from;
  if (from)
    lower_divergence_points(input.state, {from->uuid, common >= 0 ? common : from->seqno}, put);
  // If the operator accepted a loss or excluded nodes, agents must lower their marks too.
  const bool accepts_loss = from && from->seqno < input.state.get(fact::kHighestSeqno);
  if (accepts_loss) put.facts.set(fact::kHighestSeqno, from->seqno);
  if (accepts_loss || excludes_nodes) put.facts.set(fact::kSeqnoLoweredEpoch, epoch);
  // A schema change and the source's GTID are not committed together.
  if (input.state.has(fact::kImportSource) &&
      input.fleet.find(bootstrap.node)->position_findings().interrupted_ddl)
    put.facts.set(fact::kImportInterruptedDdl, true);
  if (put.facts.empty()) return {Begin{std::move(bootstrap)}};
  return {std::move(put), Begin{std::move(bootstrap)}};
}

/// Adopts a higher high-water mark from an agent, in case the ledger is an old copy. Ignores
/// excluded nodes, and agents that do not yet know that the mark was lowered.
std::optional<Decision> learn_high_water_mark(const PolicyInput& input) {
  const ClusterState& state = input.state;
  std::int64_t highest = state.get(fact::kHighestSeqno);
  NodeId witness;
  for (const NodeState& node : input.fleet.nodes) {
    if (!node.hello || is_excluded(state, node.name)) continue;
    const protocol::PersistentState& persisted = node.hello->persistent_state;
    const bool counts = persisted.state_uuid == state.get(fact::kStateUuid) &&
                        persisted.seqno_reset_epoch >= state.get(fact::kSeqnoLoweredEpoch);
    if (!counts || persisted.highest_seqno <= highest) continue;
    highest = persisted.highest_seqno;
    witness = node.name;
  }
  if (witness.empty()) return std::nullopt;
  return Decision{.entries = {Put{{{fact::kHighestSeqno, highest}}}},
                  .node = witness,
                  .event = EventKind::HighestSeqnoRaised,
                  .message = fmt::format("the agent saw seqno {} committed", highest)};
}

/// Returns why the bootstrap has failed, or nullopt while it may still succeed.
std::optional<IntentOutcome> bootstrap_failure(const PolicyInput& input,
                                               const NodeState& bootstrap_node) {
  const ReconcilerStatus* reconciler = bootstrap_node.reconciler(protocol::reconciler::kGalera);
  const bool reported = bootstrap_node.phase == Phase::Online && bootstrap_node.health &&
                        bootstrap_node.spec.sent &&
                        bootstrap_node.spec.sent->galera.bootstrap_node == bootstrap_node.name &&
                        reconciler != nullptr &&
                        reconciler->report.generation >= bootstrap_node.spec.assign.generation &&
                        bootstrap_node.observed_for_current_spec(*reconciler);
  if (!reported) return {};
  const bool running = bootstrap_node.health->galera.container_running;
  const bool interrupted = bootstrap_node.galera_findings().bootstrap_interrupted;
  if (interrupted && !running)
    return IntentOutcome{"the bootstrap was interrupted before anything was committed"};
  // Record a refusal at once, because it ends the command before the timeouts below expire.
  const bool refused = bootstrap_node.galera_findings().bootstrap_refused;
  if (refused && !running) {
    return IntentOutcome{.message = "the bootstrap was refused: " + headline(reconciler->report),
                         .refused = true};
  }
  // Give a member that crashed after bootstrapping time to restart from its own position.
  const ReconcilerState state = reconciler->report.state;
  const bool idle = state == ReconcilerState::Waiting || state == ReconcilerState::Failed ||
                    state == ReconcilerState::Refused;
  const Tick now = input.now.tick;
  if (!idle || now - bootstrap_node.spec.generation_sent_at < kBootstrapStartTimeout) return {};
  if (now - reconciler->state_since < kBootstrapIdleTimeout) return {};
  if (interrupted)
    return IntentOutcome{"the bootstrap was interrupted, and MariaDB has no cluster to join"};
  if (running) return std::nullopt;
  return IntentOutcome{"MariaDB is not running: " + reconciler->report.message};
}

/// Returns a member whose Primary Component restored itself as the recovery started, or null. Do
/// not wait for the other positions then: a node with a hung Docker daemon cannot report one, and
/// the daemon is restarted only once the others are serving.
const NodeState* find_restored_primary(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const std::string& uuid = state.get(fact::kStateUuid);
  if (open_recovery(state) == nullptr || uuid.empty()) return nullptr;
  const auto found = std::ranges::find_if(input.fleet.nodes, [&](const NodeState& node) {
    return synced_uuid(node) == uuid && !is_excluded(state, node.name);
  });
  return found == input.fleet.nodes.end() ? nullptr : &*found;
}

/// Only one node has the restored copy, so its bootstrap need not wait for another that has failed.
bool is_skipped_by_restore(const PolicyInput& input, const NodeState& node) {
  return predates_restore(input.state, node.name) && awaits_restored_bootstrap(input.state) &&
         (node.phase != Phase::Online || stuck_error(node, input.now.tick));
}

}  // namespace

std::optional<Decision> raise_epoch(const PolicyInput& input) {
  const ClusterState& state = input.state;
  if (is_gate_open(state, fact::kBootstrapGate)) return std::nullopt;
  const Epoch epoch = state.get(fact::kEpoch);
  const Intent* bootstrap = bootstrap_intent(state, epoch);
  const bool used = epoch == 0 || (bootstrap != nullptr && bootstrap->state != IntentState::Open);
  if (!used) return std::nullopt;
  return Decision{.entries = {Put{{{fact::kEpoch, epoch + 1}}}},
                  .event = EventKind::EpochRaised,
                  .message = fmt::format("starting epoch {} for the next bootstrap", epoch + 1)};
}

std::vector<RecoveredPosition> recovered_positions(const PolicyInput& input) {
  std::vector<RecoveredPosition> all;
  all.reserve(input.fleet.nodes.size());
  for (const NodeState& node : input.fleet.nodes) {
    if (is_detached(input.state, node.name)) continue;
    if (is_skipped_by_restore(input, node)) continue;
    if (!is_excluded_by_open_recovery(input.state, node.name))
      all.push_back(recovered_position(input.state, node));
  }
  return all;
}

BootstrapDecision decide_bootstrap(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const std::string unlisted = open_recovery(state) == nullptr ? "" : unlisted_node_names(input);
  if (!unlisted.empty()) {
    return {
        .gate = Gate::refuse(
            Reason::NodeNotInConfig,
            fmt::format("cannot bootstrap: {} may have the newest data but is not in {}. Add it "
                        "back. To continue without it, then run `{}`",
                        unlisted, input.config.path,
                        recover_command(input.config.capabilities, unlisted)))};
  }
  if (const NodeState* primary = find_restored_primary(input)) {
    return {.gate = Gate::pass(),
            .primary = primary->name,
            .message = primary->name.value + " is Primary again, so no bootstrap is needed"};
  }
  BootstrapHistory history = bootstrap_history(state);
  history.lose_after = input.request.lose_after();
  history.unlisted_nodes = unlisted_node_names(input);
  if (const Intent* open = open_recovery(state)) {
    history.command = "skep recover";
    for (const NodeId& node : excluded_nodes(*open)) history.command += " --missing " + node.value;
  }
  const std::vector<RecoveredPosition> positions = recovered_positions(input);
  if (positions.empty())
    return {.gate = Gate::wait(Reason::AwaitingPositions, "waiting for a node to report its data")};
  BootstrapDecision choice = choose_bootstrap_node(history, positions);
  // An unlisted node cannot be ahead if a listed one was the last to shut down cleanly.
  const bool has_last_member = input.fleet.find(state.get(fact::kLastMember)) != nullptr;
  // Another copy of the ledger may have bootstrapped a new cluster, but only on the first node.
  const bool harmless =
      history.state_uuid.empty() ? !is_first_node_unlisted(input) : has_last_member;
  if (!choice.source || history.unlisted_nodes.empty() || harmless) return choice;
  return {.gate = Gate::refuse(
              Reason::NodeNotInConfig,
              fmt::format("cannot bootstrap: {} may have the newest data but is not in {}. Add it "
                          "back and run `skep up`. If its machine is permanently lost, run "
                          "`skep replace NODE` before `skep up`",
                          history.unlisted_nodes, input.config.path))};
}

std::optional<Decision> begin_bootstrap(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Epoch epoch = state.get(fact::kEpoch);
  if (is_gate_open(state, fact::kBootstrapGate) || epoch == 0 ||
      bootstrap_intent(state, epoch) != nullptr) {
    return std::nullopt;
  }
  // A stopped cluster does not start on data that is about to be replaced.
  if (is_staging_restore(state) && open_recovery(state) == nullptr && input.request.maintains())
    return std::nullopt;
  if (auto learned = learn_high_water_mark(input)) return learned;
  const auto may_be_first = [](const NodeState& node) {
    return (node.health && node.health->galera.answered) ||
           verified_stage(node, true) >= Stage::Networked;
  };
  if (std::ranges::none_of(input.fleet.nodes, may_be_first)) return std::nullopt;
  const BootstrapDecision choice = decide_bootstrap(input);
  if (!choice.gate.open) return std::nullopt;
  if (choice.primary) {
    const NodeState* primary = input.fleet.find(*choice.primary);
    return Decision{.entries = {bootstrapped_facts(input, *choice.primary, synced_uuid(*primary))},
                    .node = *choice.primary,
                    .event = EventKind::GateOpened,
                    .message = choice.message};
  }
  const NodeState* bootstrap_node = input.fleet.find(choice.source->node);
  if (verified_stage(*bootstrap_node, true) < Stage::Networked) return std::nullopt;
  const auto& from = choice.source->from;
  const Intent intent{
      .node = bootstrap_node->name, .params = BootstrapIntent{epoch, from}, .at = input.now.utc};
  const std::string source = from ? to_string(*from) : "an empty data directory";
  return Decision{
      .entries = bootstrap_entries(input, intent, choice),
      .node = bootstrap_node->name,
      .event = EventKind::BootstrapStarted,
      .message = fmt::format("bootstrapping epoch {} from {}: {}", epoch, source, choice.message)};
}

std::optional<Decision> end_bootstrap(const PolicyInput& input) {
  const Intent* bootstrap = open_bootstrap(input);
  if (bootstrap == nullptr) return std::nullopt;
  const NodeState* bootstrap_node = input.fleet.find(bootstrap->node);
  if (bootstrap_node == nullptr) {
    if (!is_gone(input, bootstrap->node)) return std::nullopt;
    const std::string gone = "the bootstrap node was removed from the cluster";
    return Decision{.entries = {End::failed(*bootstrap, gone)},
                    .node = bootstrap->node,
                    .event = EventKind::BootstrapFailed,
                    .message = gone};
  }
  const std::string& pinned = input.state.get(fact::kStateUuid);
  const std::string uuid = synced_uuid(*bootstrap_node);
  if (!uuid.empty() && (pinned.empty() || pinned == uuid)) {
    return Decision{.entries = {bootstrapped_facts(input, bootstrap_node->name, uuid,
                                                   bootstrap->as<BootstrapIntent>().from),
                                End::done(*bootstrap, uuid)},
                    .node = bootstrap_node->name,
                    .event = EventKind::GateOpened,
                    .message = "bootstrapped the cluster with state UUID " + uuid};
  }
  const auto failure = bootstrap_failure(input, *bootstrap_node);
  if (!failure) return std::nullopt;
  return Decision{
      .entries = {End{bootstrap->node, bootstrap->params, IntentState::Failed, *failure}},
      .node = bootstrap_node->name,
      .event = EventKind::BootstrapFailed,
      .message = failure->message};
}

}  // namespace skep::coordinator
