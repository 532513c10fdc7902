// When does a Galera bootstrap begin and end, and what must the ledger remember of it?
//
// A bootstrap makes one node a cluster by itself; gate_bootstrap.cc chooses that node. Two at once
// would give two clusters that both accept writes. Each attempt therefore has a number, its epoch,
// and goes through three steps, each of which is in the ledger before a node learns of it:
//
// 1. raise_epoch() starts an epoch. Each agent acknowledges it, and drops any earlier attempt.
// 2. begin_bootstrap() opens an intent, which names the node and its position (UUID and seqno).
// 3. end_bootstrap() closes the intent. Success opens the bootstrap gate, so that the others may
//    join. Failure leads back to step 1.
//
// The epoch is not raised here while its intent is open, so a coordinator that restarts continues
// the same attempt.
//
// An excluded node is one that a recovery went on without. Its divergence point is the last
// position that it is known to share with the cluster. It may rejoin only if it is not beyond that
// point (gate_excluded()), so a point that is too high lets different rows in unnoticed.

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
#include "coordinator/model/nodes/site.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/gate_recovery.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/recovery/restore.h"

namespace skep::coordinator {
namespace {

using protocol::ReconcilerState;
using protocol::Stage;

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
  // A single node is already the complete cluster.
  if (input.fleet.nodes.size() == 1)
    put.facts.set(fact::kFormedEpoch, input.state.get(fact::kEpoch));
  const Intent* open = open_recovery(input.state);
  for (const NodeId& node : open == nullptr ? std::vector<NodeId>{} : excluded_nodes(*open)) {
    const auto excluded = fact::kExcluded.of(node);
    // A node that has not rejoined since an earlier exclusion diverged at that earlier position.
    if (node == first || input.state.get(excluded).diverged_at) continue;
    if (from) {
      put.facts.set(excluded, Exclusion{divergence_point(input.state, *open).value_or(*from)});
    } else {
      // Galera has kept or restored its Primary Component by itself. Under its quorum rules, the
      // node cannot have committed anything beside that.
      put.facts.unset(excluded);
    }
  }
  if (input.state.has(fact::kLastCommonPosition)) put.facts.unset(fact::kLastCommonPosition);
  return put;
}

const Intent* open_bootstrap(const PolicyInput& input) {
  const Intent* bootstrap = bootstrap_intent(input.state, input.state.get(fact::kEpoch));
  return bootstrap != nullptr && bootstrap->state == IntentState::Open ? bootstrap : nullptr;
}

/// Returns the state UUID of a member that is Synced in a Primary Component, or "". A cluster that
/// formed without state has the zero UUID (galera.md 2.4), which must never be pinned.
std::string synced_uuid(const NodeState& node) {
  if (node.phase != Phase::Online || !node.health) return {};
  const protocol::GaleraSample& sample = node.health->galera;
  const bool synced =
      sample.answered && sample.cluster_status == "Primary" && sample.state == "Synced";
  const bool names_a_history =
      parse_position(sample.state_uuid + ":0") && sample.state_uuid != protocol::kZeroUuid;
  return synced && names_a_history ? sample.state_uuid : std::string{};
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
  // Diverged nodes have the right UUID and a plausible seqno, so Galera would let them join by IST.
  // The mark holds until the node is a member again (needs_forced_sst()), even in a later epoch.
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
  // If the operator accepted a loss or excluded nodes, agents must lower their high-water marks
  // too. Otherwise learn_high_water_mark() would take the old mark back, and block the next
  // bootstrap.
  const bool accepts_loss = from && from->seqno < input.state.get(fact::kHighestSeqno);
  if (accepts_loss) put.facts.set(fact::kHighestSeqno, from->seqno);
  if (accepts_loss || excludes_nodes) put.facts.set(fact::kSeqnoLoweredEpoch, epoch);
  // The lost transactions' GTIDs will be reused. A replica notices that by the new cluster name.
  if (accepts_loss && is_paired(input.state)) put.facts.set(fact::kGroupEpoch, epoch);
  // A schema change and the source's GTID are not committed together, so a live import cannot
  // tell whether to repeat it.
  if (input.state.has(fact::kImportSource) &&
      input.fleet.find(bootstrap.node)->position_findings().interrupted_ddl)
    put.facts.set(fact::kImportInterruptedDdl, true);
  if (put.facts.empty()) return {Begin{std::move(bootstrap)}};
  return {std::move(put), Begin{std::move(bootstrap)}};
}

/// Adopts a higher high-water mark (the highest seqno seen committed) from an agent. An old copy of
/// the ledger would otherwise allow a bootstrap from data that lacks the later commits.
///
/// The marks of excluded nodes are ignored, as are those of agents that do not yet know that the
/// mark was lowered. They count transactions that the operator has already given up.
std::optional<Decision> learn_high_water_mark(const PolicyInput& input) {
  const ClusterState& state = input.state;
  std::int64_t highest = state.get(fact::kHighestSeqno);
  NodeId witness;
  for (const NodeState& node : input.fleet.nodes) {
    if (!node.hello || is_excluded(state, node.name)) continue;
    const protocol::PersistentState& persisted = node.hello->persistent_state;
    const bool is_of_current_history =
        persisted.state_uuid == state.get(fact::kStateUuid) &&
        persisted.seqno_reset_epoch >= state.get(fact::kSeqnoLoweredEpoch);
    if (!is_of_current_history || persisted.highest_seqno <= highest) continue;
    highest = persisted.highest_seqno;
    witness = node.name;
  }
  if (witness.empty()) return std::nullopt;
  return Decision{.entries = {Put{{{fact::kHighestSeqno, highest}}}},
                  .node = witness,
                  .event = EventKind::HighestSeqnoRaised,
                  .message = fmt::format("the agent saw seqno {} committed", highest)};
}

/// Returns whether `galera`, the node's report about its member, describes this attempt. An agent
/// repeats old reports for a new spec, and those would blame the attempt for an earlier failure.
bool reports_on_this_attempt(const NodeState& node, const ReconcilerStatus& galera) {
  const bool online = node.phase == Phase::Online && node.health;
  const bool was_told = node.spec.sent && node.spec.sent->galera.bootstrap_node == node.name;
  const bool is_fresh = galera.report.generation >= node.spec.assign.generation &&
                        node.observed_for_current_spec(galera);
  return online && was_told && is_fresh;
}

/// Returns why the bootstrap has failed, or nullopt while it may still succeed.
///
/// Only the node's own report can fail it. Silence cannot, however long it lasts: the node may be
/// Primary behind a partition.
std::optional<IntentOutcome> bootstrap_failure(const PolicyInput& input,
                                               const NodeState& bootstrap_node) {
  const ReconcilerStatus* reconciler = bootstrap_node.reconciler(protocol::reconciler::kGalera);
  if (reconciler == nullptr || !reports_on_this_attempt(bootstrap_node, *reconciler)) return {};
  const bool running = bootstrap_node.health->galera.container_running;
  // A stopped member reports this only for a cluster's first bootstrap, which has no clients yet.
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
  // The member was restarted as a joiner, and looks for a cluster that it never created.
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
  const bool has_only_old_data =
      predates_restore(input.state, node.name) && awaits_restored_bootstrap(input.state);
  if (!has_only_old_data) return false;
  return node.phase != Phase::Online || stuck_error(node, input.now.tick);
}

/// Returns whether a bootstrap is safe without the nodes that are missing from skep.yaml, whose
/// positions we cannot ask for.
bool can_bootstrap_without_unlisted(const PolicyInput& input, const BootstrapHistory& history) {
  // A new cluster bootstraps on its lowest-numbered data node. If that one is unlisted, another
  // copy of the ledger may already have told it to.
  if (history.state_uuid.empty()) return !is_first_node_unlisted(input);
  // An unlisted node cannot be ahead if a listed one was the last to shut down cleanly. The
  // high-water mark is no substitute, because it misses the commits just before a crash.
  return input.fleet.find(input.state.get(fact::kLastMember)) != nullptr;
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
    // A machine that never joined, or that left its data with the others, cannot be the newest.
    if (is_detached(input.state, node.name)) continue;
    if (is_skipped_by_restore(input, node)) continue;
    if (!is_excluded_by_open_recovery(input.state, node.name))
      all.push_back(recovered_position(input.state, node));
  }
  return all;
}

BootstrapDecision decide_bootstrap(const PolicyInput& input) {
  const ClusterState& state = input.state;
  // A recovery follows a crash, after which any node may have the newest data.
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
  if (!choice.source || history.unlisted_nodes.empty()) return choice;
  if (can_bootstrap_without_unlisted(input, history)) return choice;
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
  if (is_gate_open(state, fact::kBootstrapGate)) return std::nullopt;
  const bool epoch_is_unused = epoch != 0 && bootstrap_intent(state, epoch) == nullptr;
  if (!epoch_is_unused) return std::nullopt;
  if (awaits_seed(input.config, state)) return std::nullopt;
  // While a restore prepares its copy, only `skep up` or a recovery starts a stopped cluster. Its
  // data is about to be replaced.
  if (is_staging_restore(state) && open_recovery(state) == nullptr && input.request.maintains())
    return std::nullopt;
  // The choice below is checked against the mark, so the mark must be complete first.
  if (auto learned = learn_high_water_mark(input)) return learned;
  // This only saves work: both outcomes below need a node that answers SQL or is networked.
  const auto may_be_first = [](const NodeState& node) {
    return (node.health && node.health->galera.answered) ||
           verified_stage(node, /*this_run_only=*/true) >= Stage::Networked;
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
  // Wait for the chosen node. Taking one that is ready sooner could lose transactions.
  if (verified_stage(*bootstrap_node, /*this_run_only=*/true) < Stage::Networked)
    return std::nullopt;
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
    // A node that is merely missing from skep.yaml may still carry out the bootstrap.
    if (!was_removed(input, bootstrap->node)) return std::nullopt;
    const std::string gone = "the bootstrap node was removed from the cluster";
    return Decision{.entries = {End::failed(*bootstrap, gone)},
                    .node = bootstrap->node,
                    .event = EventKind::BootstrapFailed,
                    .message = gone};
  }
  const std::string& pinned = input.state.get(fact::kStateUuid);
  const std::string uuid = synced_uuid(*bootstrap_node);
  // The first bootstrap defines the cluster's UUID. A later one that comes up with another UUID has
  // started a new history, and the others would overwrite their data if they joined it.
  const bool serves_our_history = !uuid.empty() && (pinned.empty() || pinned == uuid);
  if (serves_our_history) {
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
