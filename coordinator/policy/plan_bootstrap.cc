#include "coordinator/policy/plan_bootstrap.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "coordinator/model/report.h"
#include "coordinator/model/serving.h"
#include "coordinator/policy/gate_bootstrap.h"
#include "coordinator/policy/plan_recover.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {
namespace {

using protocol::ReconcilerState;
using protocol::Stage;

/// Where the others parted from who is left out: a seed that was cut has given numbers of its own.
Position divergence_point(const ClusterState& state, const Intent& open, Position from) {
  for (const Intent& entry : state.intents) {
    const auto* bootstrap = std::get_if<BootstrapIntent>(&entry.params);
    if (bootstrap == nullptr || bootstrap->epoch < intent_epoch(open) || !bootstrap->from) continue;
    from.seqno = std::min(from.seqno, bootstrap->from->seqno);
  }
  return from;
}

/// Everything that makes the cluster a seeded one, in one stroke.
Put bootstrapped_facts(const PolicyInput& input, const NodeId& first, const std::string& uuid,
           const std::optional<Position>& from = {}) {
  const Incarnation incarnation = current_incarnation(input.state);
  Put put{{{fact::kStateUuid, uuid},
           {fact::kBootstrapGate, incarnation},
           {fact::kLastMember, kUnset},
           {fact::kMember.of(first), incarnation},
           {fact::kExcluded.of(first), kUnset},
           {fact::kMemberBeforeRecovery.of(first), kUnset}}};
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

/// Numbers above `common` are given anew: who was left out further on holds other rows under them.
void lower_divergence_points(const ClusterState& state, const Position& common, Put& put) {
  for (const NodeId& node : state.facts.nodes_with(fact::kExcluded)) {
    const auto excluded = fact::kExcluded.of(node);
    const auto& diverged = state.get(excluded).diverged_at;
    if (diverged && diverged->seqno > common.seqno) put.facts.set(excluded, Exclusion{common});
  }
}

/// A group that goes on without some gets another name: they are not to find it by their last view.
/// Not before its members are stopped, since one that is Primary by itself keeps the name it has.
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
    put.facts.unset(fact::kMember.of(node));  // of an earlier round
  }
  // Of a seed that was cut it holds on: only until then does anybody know of the parting.
  const std::int64_t common = choice.divergence.last_common;
  if (common >= 0)
    put.facts.set(fact::kLastCommonPosition, Position{choice.source->from->uuid, common});
  // Until then nobody but the last one itself has run since.
  const NodeId& last = input.state.get(fact::kLastMember);
  if (!last.empty() && last != bootstrap.node) put.facts.unset(fact::kLastMember);
  const auto& from = choice.source->from;
  if (from) lower_divergence_points(input.state, {from->uuid, common >= 0 ? common : from->seqno}, put);
  // A person settled for less, or for what the others have, and so do the agents from here on.
  const bool accepts_loss = from && from->seqno < input.state.get(fact::kHighestSeqno);
  if (accepts_loss) put.facts.set(fact::kHighestSeqno, from->seqno);
  if (accepts_loss || excludes_nodes) put.facts.set(fact::kSeqnoLoweredEpoch, epoch);
  if (put.facts.empty()) return {Begin{std::move(bootstrap)}};
  return {std::move(put), Begin{std::move(bootstrap)}};
}

/// Agents have seen more than this ledger has, where it is an older copy.  Who is left out does not
/// count, nor who has yet to hear that a seed settled for less.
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
                 .message = witness.value + " has seen " + std::to_string(highest) + " committed"};
}

/// Returns why the bootstrap has failed, or nullopt while it may still succeed.
std::optional<IntentOutcome> bootstrap_failure(const PolicyInput& input,
                                               const NodeState& bootstrap_node) {
  const ReconcilerStatus* reconciler = bootstrap_node.reconciler(protocol::reconciler::kGalera);
  const bool reported = bootstrap_node.phase == Phase::Online && bootstrap_node.health && bootstrap_node.sent &&
                       bootstrap_node.sent->galera.bootstrap_node == bootstrap_node.name && reconciler != nullptr &&
                       reconciler->report.generation >= bootstrap_node.assign.generation && bootstrap_node.observed_for_current_spec(*reconciler);
  if (!reported) return {};
  const bool running = bootstrap_node.health->galera.container_running;
  const bool interrupted = bootstrap_node.galera_findings().bootstrap_interrupted;
  if (interrupted && !running) return IntentOutcome{"it was cut off before anything was committed"};
  // A command ends for that before any patience would.
  const bool refused = bootstrap_node.galera_findings().bootstrap_refused;
  if (refused && !running) {
    return IntentOutcome{.message = "it was refused: " + headline(reconciler->report), .refused = true};
  }
  // A member that died after its seed is started again from its own position; it gets the time.
  const ReconcilerState state = reconciler->report.state;
  const bool idle =
      state == ReconcilerState::Waiting || state == ReconcilerState::Failed || state == ReconcilerState::Refused;
  const Tick now = input.now.tick;
  if (!idle || now - bootstrap_node.generation_sent_at < kBootstrapStartTimeout) return {};
  if (now - reconciler->state_since < kBootstrapIdleTimeout) return {};
  if (interrupted)
    return IntentOutcome{"it was cut off, and its member looks for a group that nobody forms"};
  if (running) return std::nullopt;
  return IntentOutcome{"its member does not run: " + reconciler->report.message};
}

/// A group that formed again just as a recovery began.  It ends that, whatever others have yet to
/// say: an engine that hangs says nothing, and is restarted only once others serve.
const NodeState* find_restored_primary(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const std::string& uuid = state.get(fact::kStateUuid);
  if (open_recovery(state) == nullptr || uuid.empty()) return nullptr;
  const auto found = std::ranges::find_if(input.fleet.nodes, [&](const NodeState& node) {
    return synced_uuid(node) == uuid && !is_excluded(state, node.name);
  });
  return found == input.fleet.nodes.end() ? nullptr : &*found;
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
                 .message = epoch == 0 ? "the first seed needs every node's promise"
                                       : "epoch " + std::to_string(epoch) + " has had its seed"};
}

std::vector<RecoveredPosition> recovered_positions(const PolicyInput& input) {
  std::vector<RecoveredPosition> all;
  all.reserve(input.fleet.nodes.size());
  for (const NodeState& node : input.fleet.nodes) {
    if (!is_excluded_by_open_recovery(input.state, node.name))
      all.push_back(recovered_position(input.state, node));
  }
  return all;
}

BootstrapDecision decide_bootstrap(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const std::string unlisted = open_recovery(state) == nullptr ? "" : unlisted_node_names(input);
  if (!unlisted.empty()) {
    return {.gate = Gate::refuse(
                Reason::NodeNotInConfig,
                "nobody seeds: " + unlisted + " may hold the newest rows, and " +
                    input.config.path + " does not name it. Name it there again; then `" +
                    recover_command(input.config.provider, unlisted) + "` goes on without")};
  }
  if (const NodeState* primary = find_restored_primary(input)) {
    return {.gate = Gate::pass(),
            .primary = primary->name,
            .message = primary->name.value + " is Primary again; nothing is seeded"};
  }
  BootstrapHistory history = bootstrap_history(state);
  // What came of a first seed only its node knows, which the others' empty folders say nothing of.
  const NodeId& bootstrap_node = history.last_bootstrap_node;
  const bool is_unlisted = input.fleet.find(bootstrap_node) == nullptr && !is_unenrolled(state, bootstrap_node);
  if (history.state_uuid.empty() && is_unlisted) {
    return {.gate = Gate::refuse(Reason::NodeNotInConfig,
                                 "nobody seeds: " + bootstrap_node.value +
                                     " had begun to, and may hold rows since. " +
                                     describe_awaited_node(input, bootstrap_node))};
  }
  history.lose_after = input.request.lose_after;
  history.unlisted_nodes = unlisted_node_names(input);
  if (const Intent* open = open_recovery(state)) {
    history.command = "skep recover";
    for (const NodeId& node : excluded_nodes(*open)) history.command += " --missing " + node.value;
  }
  BootstrapDecision choice = choose_bootstrap_node(history, recovered_positions(input));
  // What was seen committed is all only where the group ended in order, on a node that is heard.
  const bool has_last_member = input.fleet.find(state.get(fact::kLastMember)) != nullptr;
  // Another copy of the ledger may have had a first seed made, and that by the first in line.
  const bool harmless = history.state_uuid.empty() ? !is_first_node_unlisted(input) : has_last_member;
  if (!choice.source || history.unlisted_nodes.empty() || harmless) return choice;
  return {.gate =
              Gate::refuse(Reason::NodeNotInConfig,
                           "nobody seeds: " + history.unlisted_nodes + " may hold the newest rows, and " +
                               input.config.path +
                               " does not name it. Name it there again, then `skep up`; where its "
                               "machine is gone for good, `skep replace NODE` before that")};
}

std::optional<Decision> begin_bootstrap(const PolicyInput& input) {
  const ClusterState& state = input.state;
  const Epoch epoch = state.get(fact::kEpoch);
  if (is_gate_open(state, fact::kBootstrapGate) || epoch == 0 || bootstrap_intent(state, epoch) != nullptr) {
    return std::nullopt;
  }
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
                   .message = "seeded: " + choice.message};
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
      .message = "epoch " + std::to_string(epoch) + " from " + source + ": " + choice.message};
}

std::optional<Decision> end_bootstrap(const PolicyInput& input) {
  const Intent* bootstrap = open_bootstrap(input);
  if (bootstrap == nullptr) return std::nullopt;
  const NodeState* bootstrap_node = input.fleet.find(bootstrap->node);
  if (bootstrap_node == nullptr) {
    if (!is_gone(input, bootstrap->node)) return std::nullopt;
    const std::string gone = bootstrap->node.value + " is in the YAML no more, and has no machine";
    return Decision{.entries = {End::failed(*bootstrap, gone)},
                   .node = bootstrap->node,
                   .event = EventKind::BootstrapFailed,
                   .message = gone};
  }
  const std::string& pinned = input.state.get(fact::kStateUuid);
  const std::string uuid = synced_uuid(*bootstrap_node);
  if (!uuid.empty() && (pinned.empty() || pinned == uuid)) {
    return Decision{
        .entries = {bootstrapped_facts(input, bootstrap_node->name, uuid, bootstrap->as<BootstrapIntent>().from),
                    End::done(*bootstrap, uuid)},
        .node = bootstrap_node->name,
        .event = EventKind::GateOpened,
        .message = "seeded: " + bootstrap_node->name.value + " is Synced, state UUID " + uuid};
  }
  const auto failure = bootstrap_failure(input, *bootstrap_node);
  if (!failure) return std::nullopt;
  return Decision{.entries = {End{bootstrap->node, bootstrap->params, IntentState::Failed, *failure}},
                 .node = bootstrap_node->name,
                 .event = EventKind::BootstrapFailed,
                 .message = failure->message};
}

}  // namespace skep::coordinator
