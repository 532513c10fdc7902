// From which node may Galera be bootstrapped?
//
// A bootstrap makes one node a Primary Component (the part of a cluster that accepts writes) by
// itself. Its data becomes the cluster's history, and the others copy it, either incrementally
// (IST) or in full (SST). Galera does not check the choice, so these rules keep two invariants:
// there is only one Primary Component, and no committed transaction is lost unless the operator
// has accepted that. choose_bootstrap_node() applies them in order. Source: galera.md 2.5.
//
// A position is a state UUID, which names a history, and a seqno within it. The ledger (the
// coordinator's database) pins the UUID after the first bootstrap, and keeps the high-water mark:
// the highest seqno that was seen committed. An epoch is the number of a bootstrap attempt.

#include "coordinator/policy/bringup/gate_bootstrap.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "common/check.h"
#include "common/machine_name.h"
#include "common/reasons/galera.h"
#include "common/reasons/policy.h"

namespace skep::coordinator {
namespace {

BootstrapDecision defer_bootstrap(ReasonCode reason, std::string message) {
  return {.gate = Gate::wait(reason, std::move(message))};
}
BootstrapDecision refuse_bootstrap(ReasonCode reason, std::string message, NodeId node = {}) {
  return {.gate = Gate::refuse(reason, std::move(message), std::move(node))};
}

BootstrapDecision bootstrap_from(const RecoveredPosition& node, std::optional<Position> from,
                                 std::string message) {
  return {.gate = Gate::pass(),
          .source = BootstrapSource{.node = node.node, .from = std::move(from)},
          .message = std::move(message)};
}

/// Defers the bootstrap until every node has reported its position and promised the epoch.
///
/// A majority is not enough, unlike in Raft. Galera acknowledges a commit before the other members
/// have applied it, so after a crash any one node may have the only copy.
std::optional<BootstrapDecision> check_all_reported(const BootstrapHistory& history,
                                                    std::span<const RecoveredPosition> nodes) {
  for (const RecoveredPosition& node : nodes) {
    if (!node.unavailable.empty()) {
      return defer_bootstrap(
          Reason::AwaitingPositions,
          "waiting for every node's position before bootstrapping: " + node.unavailable);
    }
    // A delayed report may predate the position recovery. The node would then not be a candidate,
    // although it may have the newest data.
    const bool awaits_position_recovery = node.data == DataState::HasState && !node.running &&
                                          node.position.uuid == protocol::kZeroUuid;
    if (awaits_position_recovery) {
      return defer_bootstrap(Reason::AwaitingPositions,
                             "waiting for " + node.node.value + " to recover its position");
    }
    // An agent that is still in an earlier epoch could carry out that epoch's bootstrap beside this
    // one. Its position may also be from before that attempt.
    if (node.promised_epoch != history.epoch) {
      return defer_bootstrap(
          Reason::AwaitingEpochPromise,
          fmt::format("waiting for {} to acknowledge the next bootstrap attempt (epoch {})",
                      node.node.value, history.epoch));
    }
  }
  return std::nullopt;
}

/// Accepts a running Primary Component if it is this cluster's, and refuses if it is not.
/// A bootstrap beside it would give two clusters that both accept writes.
std::optional<BootstrapDecision> check_existing_primary(const BootstrapHistory& history,
                                                        std::span<const RecoveredPosition> nodes) {
  for (const RecoveredPosition& node : nodes) {
    if (!node.running || !node.primary) continue;
    // Nodes that an earlier recovery excluded can restore their old view. It has the right UUID,
    // but lacks everything that the cluster has committed since.
    if (node.excluded) continue;
    // Before a UUID is pinned, only the node that we told to bootstrap can have become Primary.
    const bool ours = history.state_uuid.empty() ? node.node == history.last_bootstrap_node
                                                 : node.uuid == history.state_uuid;
    if (!ours && history.state_uuid.empty()) {
      return refuse_bootstrap(Reason::UnknownPrimary,
                              describe_unknown_primary(node.node, node.uuid));
    }
    if (!ours) {
      return refuse_bootstrap(Reason::MemberUuidMismatch,
                              describe_uuid_mismatch(node.node, node.uuid, history.state_uuid),
                              node.node);
    }
    return BootstrapDecision{
        .gate = Gate::pass(),
        .primary = node.node,
        .message = node.node.value + " is already Primary, so no bootstrap is needed"};
  }
  return std::nullopt;
}

/// Defers the bootstrap while a member is running, because it could still become Primary.
/// Its position is not final either.
std::optional<BootstrapDecision> check_none_running(std::span<const RecoveredPosition> nodes) {
  const auto node = std::ranges::find_if(nodes, &RecoveredPosition::running);
  if (node == nodes.end()) return std::nullopt;
  return defer_bootstrap(Reason::MemberStillRunning,
                         fmt::format("waiting for {} on {} to find its peers or stop",
                                     node->arbitrator ? "garbd" : "MariaDB", node->node.value));
}

/// Chooses the node for a cluster that has no pinned UUID yet.
///
/// A retry stays on the node of the earlier attempt, which may have created a database with a UUID
/// of its own. A bootstrap elsewhere would pin another UUID, and that node could then never join.
/// check_unknown_data() has already shown that all other nodes are empty.
BootstrapDecision choose_first_bootstrap(const BootstrapHistory& history,
                                         std::span<const RecoveredPosition> nodes) {
  const auto last = std::ranges::find(nodes, history.last_bootstrap_node, &RecoveredPosition::node);
  if (last == nodes.end() || last->arbitrator) {
    const auto first = std::ranges::find(nodes, false, &RecoveredPosition::arbitrator);
    if (first == nodes.end())
      return refuse_bootstrap(Reason::NoNodeHasData, "cannot bootstrap: there is no data node");
    return bootstrap_from(*first, std::nullopt, "all data directories are empty");
  }
  if (last->data == DataState::HasState && last->position.usable()) {
    return bootstrap_from(*last, last->position,
                          "continuing with the data of this node's earlier attempt");
  }
  return bootstrap_from(*last, std::nullopt, "this node's earlier attempt left no usable data");
}

/// Returns whether the node has complete data of this cluster's history. An excluded node does not
/// count: the cluster went on without it, so its seqnos may stand for other transactions.
bool is_candidate(const BootstrapHistory& history, const RecoveredPosition& node) {
  return node.data == DataState::HasState && node.position.usable() &&
         node.position.uuid == history.state_uuid && !node.excluded;
}

/// Decides between two candidates with the same seqno. They normally have the same rows. The first
/// three rules cover the cases in which they do not (divergence.h).
bool wins_seqno_tie(const BootstrapHistory& history, const RecoveredPosition& node,
                    const RecoveredPosition& best) {
  // A node that awaits a forced SST is on the branch that an earlier bootstrap gave up.
  if (node.force_sst != best.force_sst) return best.force_sst;
  // An interrupted schema change may or may not be applied. All others would need an SST.
  if (node.interrupted_ddl != best.interrupted_ddl) return best.interrupted_ddl;
  // On a node that was ahead of its cluster the last seqno is a write, not a view change.
  if (node.ahead_of) return true;
  if (best.ahead_of) return false;
  return node.node == history.last_stopped;
}

/// Returns the candidate with the highest seqno, or null. All members apply transactions in the
/// order of their seqnos, so that node has every transaction that another candidate has.
const RecoveredPosition* best_candidate(const BootstrapHistory& history,
                                        std::span<const RecoveredPosition> nodes) {
  const RecoveredPosition* best = nullptr;
  for (const RecoveredPosition& node : nodes) {
    if (!is_candidate(history, node)) continue;
    const bool ahead = best == nullptr || node.position.seqno > best->position.seqno;
    const bool tied = best != nullptr && node.position.seqno == best->position.seqno;
    if (ahead || (tied && wins_seqno_tie(history, node, *best))) best = &node;
  }
  return best;
}

/// An excluded node may have the only data left. The advice must not be to wipe it.
BootstrapDecision refuse_without_candidate(const BootstrapHistory& history,
                                           std::span<const RecoveredPosition> nodes) {
  const auto other = std::ranges::find_if(nodes, [&history](const RecoveredPosition& node) {
    return node.excluded && node.position.usable() && node.position.uuid == history.state_uuid;
  });
  if (other != nodes.end()) {
    return refuse_bootstrap(
        Reason::OnlyExcludedNodeHasData,
        fmt::format(
            "cannot bootstrap: only {} has the cluster's data ({}), and a recovery excluded "
            "it. Bring back another node's disk. If you cannot, copy the data directory "
            "to another machine, dump it with a standalone MariaDB, and load the dump "
            "into a new cluster",
            other->node.value, to_string(other->position)),
        other->node);
  }
  return refuse_bootstrap(
      Reason::NoNodeHasData,
      "cannot bootstrap: no node has complete data with state UUID " + history.state_uuid +
          ". Bring back a disk that does. If there is none, run `skep restore`. Without a backup, "
          "save a copy of every data directory, then load your last dump: `skep down --wipe-data`, "
          "`skep up`, `skep sql NODE < FILE`");
}

/// Refuses to bootstrap from inconsistent data if the forced SSTs would overwrite consistent data.
/// A member that lost a consistency vote (galera.md 2.10) has rows that the majority rejected, so
/// its seqno does not show that it has everything. It is still used if nothing better is left.
std::optional<BootstrapDecision> check_consistent(const BootstrapHistory& history,
                                                  const RecoveredPosition& best,
                                                  std::span<const RecoveredPosition> nodes) {
  const auto is_consistent = [&history](const RecoveredPosition& node) {
    return is_candidate(history, node) && !node.inconsistent && !node.force_sst;
  };
  if (!best.inconsistent || std::ranges::none_of(nodes, is_consistent)) return std::nullopt;
  return refuse_bootstrap(
      Reason::HistoriesDiverged,
      fmt::format("cannot bootstrap: {} has the highest seqno, {}, but Galera declared its data "
                  "inconsistent, and it would overwrite the other nodes' data. Move its data "
                  "directory away, keep it to recover rows from, and run `{}`",
                  best.node.value, best.position.seqno, history.command),
      best.node);
}

/// Refuses if a node has data of another history. Seqnos of different UUIDs cannot be compared, and
/// the node would lose that data to an SST when it joins. Only the operator knows if it matters.
std::optional<BootstrapDecision> check_single_history(const BootstrapHistory& history,
                                                      std::span<const RecoveredPosition> nodes) {
  for (const RecoveredPosition& node : nodes) {
    const bool has_other_history = node.data == DataState::HasState &&
                                   node.position.uuid != protocol::kZeroUuid &&
                                   node.position.uuid != history.state_uuid;
    if (has_other_history) {
      return refuse_bootstrap(
          Reason::DataUuidMismatch,
          fmt::format("cannot bootstrap: the data on {} ({}) does not have the cluster's state "
                      "UUID {}. If it is the wrong data, save what you need, move the data "
                      "directory away and run `skep up`",
                      node.node.value, to_string(node.position), history.state_uuid),
          node.node);
    }
  }
  return std::nullopt;
}

/// Refuses if transactions that were seen committed are on none of the nodes, as when the disk with
/// the newest data was lost. Comparing the nodes with each other cannot show that.
///
/// --lose-after must name exactly the best seqno, so that it cannot accept a greater loss than the
/// operator was shown. It does not apply while a node that may have the rest is not in skep.yaml.
std::optional<BootstrapDecision> check_not_below_mark(const BootstrapHistory& history,
                                                      const RecoveredPosition& best) {
  const std::int64_t shortfall = history.highest_seqno - best.position.seqno;
  if (shortfall <= 0) return std::nullopt;
  const std::string from = std::to_string(best.position.seqno);
  const std::string below = fmt::format(
      "cannot bootstrap: seqno {} was committed, but the highest available is {} on {}. ",
      history.highest_seqno, from, best.node.value);
  if (!history.unlisted_nodes.empty()) {
    return refuse_bootstrap(
        Reason::NodeNotInConfig,
        below + "The rest may be on " + history.unlisted_nodes + ". Add it back to skep.yaml");
  }
  if (history.lose_after == best.position.seqno) return std::nullopt;
  BootstrapDecision choice = refuse_bootstrap(
      Reason::BelowHighWaterMark,
      fmt::format("{}This would lose up to {} transactions, plus any that Skep did not observe. "
                  "Bring back the missing disk, or accept the loss with `{} --lose-after {}`",
                  below, shortfall, history.command, from));
  choice.gate.lose_after = best.position.seqno;
  return choice;
}

/// Chooses the node for a cluster that has a pinned UUID.
BootstrapDecision choose_highest_position(const BootstrapHistory& history,
                                          std::span<const RecoveredPosition> nodes) {
  if (auto refused = check_single_history(history, nodes)) return *refused;
  const RecoveredPosition* best = best_candidate(history, nodes);
  if (best == nullptr) return refuse_without_candidate(history, nodes);
  if (auto refused = check_consistent(history, *best, nodes)) return *refused;
  if (auto refused = check_not_below_mark(history, *best)) return *refused;
  Divergence diverged = find_divergence(*best, nodes);
  if (!diverged.conflict.empty())
    return refuse_bootstrap(Reason::HistoriesDiverged, std::move(diverged.conflict));
  const bool loss_accepted = best->position.seqno < history.highest_seqno;
  BootstrapDecision choice = bootstrap_from(
      *best, best->position,
      "this node has the highest seqno, " + std::to_string(best->position.seqno) +
          (loss_accepted ? "; the operator accepted losing later transactions" : ""));
  if (best->interrupted_ddl)
    choice.message += "; a schema change was interrupted, so check whether it was applied";
  choice.divergence = std::move(diverged);
  return choice;
}

}  // namespace

std::optional<Gate> check_unknown_data(const BootstrapHistory& history,
                                       std::span<const RecoveredPosition> nodes) {
  if (!history.state_uuid.empty()) return std::nullopt;
  // A first bootstrap starts from nothing, and the SSTs that follow would overwrite such data.
  const auto node = std::ranges::find_if(nodes, [&history](const RecoveredPosition& entry) {
    const bool has_files = entry.unavailable.empty() && entry.data != DataState::Empty;
    // The name alone is not enough: the attempt may have died before it checked the directory.
    const bool from_our_attempt = entry.node == history.last_bootstrap_node && !entry.foreign;
    return has_files && !from_our_attempt;
  });
  if (node == nodes.end()) return std::nullopt;
  return Gate::refuse(
      Reason::UnknownData,
      fmt::format(
          "cannot bootstrap: found an unknown database on {} ({}, {}). If it is this "
          "cluster's, use the newest ledger, or move .skep/ledger.db* away and run "
          "`skep state adopt`. Otherwise save what you need, move the data directory away and "
          "run `skep up`",
          node->node.value, to_string(node->data), to_string(node->position)),
      node->node);
}

BootstrapDecision choose_bootstrap_node(const BootstrapHistory& history,
                                        std::span<const RecoveredPosition> nodes) {
  CHECK(!nodes.empty(), "a cluster without nodes");
  if (auto choice = check_all_reported(history, nodes)) return *choice;
  if (auto choice = check_existing_primary(history, nodes)) return *choice;
  // This precedes the wait for running members, which would hide the refusal.
  if (auto gate = check_unknown_data(history, nodes)) return {.gate = std::move(*gate)};
  if (auto choice = check_none_running(nodes)) return *choice;
  return history.state_uuid.empty() ? choose_first_bootstrap(history, nodes)
                                    : choose_highest_position(history, nodes);
}

std::string describe_unknown_primary(const NodeId& node, const std::string& uuid) {
  return fmt::format(
      "MariaDB on {} is Primary with state UUID {}, which the ledger does not know. The ledger is "
      "outdated or belongs to another cluster. Use the newest ledger, or move .skep/ledger.db* "
      "away and run `skep state adopt`",
      node.value, uuid);
}

std::string describe_uuid_mismatch(const NodeId& node, const std::string& uuid,
                                   const std::string& pinned) {
  // All of them must stop first, or one that rejoins would bridge both clusters.
  return fmt::format(
      "MariaDB on {0} is Primary with state UUID {1}, but the cluster's is {2}. If other nodes "
      "have the right data, save what you need from {0} and stop every member with the wrong UUID "
      "(`skep ssh {0} -- docker stop -t 300 db-{3}`). Then move their data directories away and "
      "run `skep up`",
      node.value, uuid, pinned, configured_name(node).value);
}

BootstrapHistory bootstrap_history(const ClusterState& state) {
  BootstrapHistory history{.epoch = state.get(fact::kEpoch),
                           .state_uuid = state.get(fact::kStateUuid),
                           .highest_seqno = state.get(fact::kHighestSeqno),
                           .last_stopped = state.get(fact::kLastStoppedNode)};
  // Ignore bootstraps whose data has since been wiped, and refused ones, which wrote nothing.
  const Epoch wiped = state.get(fact::kWipedEpoch);
  for (const Intent& intent : state.intents) {
    const bool may_have_left_data = intent.kind() == IntentKind::Bootstrap &&
                                    intent_epoch(intent) > wiped && !intent.outcome.refused;
    if (may_have_left_data) history.last_bootstrap_node = intent.node;
  }
  return history;
}

Epoch intent_epoch(const Intent& intent) {
  return intent.kind() == IntentKind::Recovery ? intent.as<RecoveryIntent>().epoch
                                               : intent.as<BootstrapIntent>().epoch;
}

const Intent* bootstrap_intent(const ClusterState& state, Epoch epoch) {
  const auto found =
      std::find_if(state.intents.rbegin(), state.intents.rend(), [&](const Intent& entry) {
        return entry.kind() == IntentKind::Bootstrap && intent_epoch(entry) == epoch;
      });
  return epoch == 0 || found == state.intents.rend() ? nullptr : &*found;
}

}  // namespace skep::coordinator
