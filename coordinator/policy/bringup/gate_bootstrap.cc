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
std::optional<BootstrapDecision> check_all_reported(const BootstrapHistory& history,
                                                    std::span<const RecoveredPosition> nodes) {
  for (const RecoveredPosition& node : nodes) {
    if (!node.unavailable.empty()) {
      return defer_bootstrap(
          Reason::AwaitingPositions,
          "waiting for every node's position before bootstrapping: " + node.unavailable);
    }
    // A delayed report may predate the position recovery.
    if (node.data == DataState::HasState && !node.running &&
        node.position.uuid == protocol::kZeroUuid) {
      return defer_bootstrap(Reason::AwaitingPositions,
                             "waiting for " + node.node.value + " to recover its position");
    }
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
std::optional<BootstrapDecision> check_existing_primary(const BootstrapHistory& history,
                                                        std::span<const RecoveredPosition> nodes) {
  for (const RecoveredPosition& node : nodes) {
    if (!node.running || !node.primary) continue;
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
std::optional<BootstrapDecision> check_none_running(std::span<const RecoveredPosition> nodes) {
  const auto node = std::ranges::find_if(nodes, &RecoveredPosition::running);
  if (node == nodes.end()) return std::nullopt;
  return defer_bootstrap(Reason::MemberStillRunning,
                         fmt::format("waiting for {} on {} to find its peers or stop",
                                     node->arbitrator ? "garbd" : "MariaDB", node->node.value));
}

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

bool is_candidate(const BootstrapHistory& history, const RecoveredPosition& node) {
  return node.data == DataState::HasState && node.position.usable() &&
         node.position.uuid == history.state_uuid && !node.excluded;
}

/// Returns the candidate with the highest seqno, or null. Ties go, in this order, to the node that
/// needs no forced SST, that has no interrupted schema change, that was ahead of its cluster (its
/// last seqno is a write, not a view change), and that stopped last.
const RecoveredPosition* best_candidate(const BootstrapHistory& history,
                                        std::span<const RecoveredPosition> nodes) {
  const RecoveredPosition* best = nullptr;
  for (const RecoveredPosition& node : nodes) {
    if (!is_candidate(history, node)) continue;
    const bool ahead = best == nullptr || node.position.seqno > best->position.seqno;
    const bool tied = best != nullptr && node.position.seqno == best->position.seqno;
    const bool wins_by_recency = tied && (node.ahead_of.has_value() ||
                                          (node.node == history.last_stopped && !best->ahead_of));
    const bool wins_by_ddl = tied && node.interrupted_ddl != best->interrupted_ddl
                                 ? best->interrupted_ddl
                                 : wins_by_recency;
    const bool wins_tie = tied && node.force_sst != best->force_sst ? best->force_sst : wins_by_ddl;
    if (ahead || wins_tie) best = &node;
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

BootstrapDecision choose_highest_position(const BootstrapHistory& history,
                                          std::span<const RecoveredPosition> nodes) {
  for (const RecoveredPosition& node : nodes) {
    const bool foreign = node.data == DataState::HasState &&
                         node.position.uuid != protocol::kZeroUuid &&
                         node.position.uuid != history.state_uuid;
    if (foreign) {
      return refuse_bootstrap(
          Reason::DataUuidMismatch,
          fmt::format("cannot bootstrap: the data on {} ({}) does not have the cluster's state "
                      "UUID {}. If it is the wrong data, save what you need, move the data "
                      "directory away and run `skep up`",
                      node.node.value, to_string(node.position), history.state_uuid),
          node.node);
    }
  }
  const RecoveredPosition* best = best_candidate(history, nodes);
  if (best == nullptr) return refuse_without_candidate(history, nodes);
  if (auto refused = check_consistent(history, *best, nodes)) return *refused;
  const std::string from = std::to_string(best->position.seqno);
  const std::int64_t shortfall = history.highest_seqno - best->position.seqno;
  const bool loss_accepted = shortfall > 0 && history.lose_after == best->position.seqno;
  if (shortfall > 0 && (!loss_accepted || !history.unlisted_nodes.empty())) {
    const std::string below = fmt::format(
        "cannot bootstrap: seqno {} was committed, but the highest available is {} on {}. ",
        history.highest_seqno, from, best->node.value);
    if (!history.unlisted_nodes.empty()) {
      return refuse_bootstrap(
          Reason::NodeNotInConfig,
          below + "The rest may be on " + history.unlisted_nodes + ". Add it back to skep.yaml");
    }
    BootstrapDecision choice = refuse_bootstrap(
        Reason::BelowHighWaterMark,
        fmt::format("{}This would lose up to {} transactions, plus any that Skep did not observe. "
                    "Bring back the missing disk, or accept the loss with `{} --lose-after {}`",
                    below, shortfall, history.command, from));
    choice.gate.lose_after = best->position.seqno;
    return choice;
  }
  Divergence diverged = find_divergence(*best, nodes);
  if (!diverged.conflict.empty())
    return refuse_bootstrap(Reason::HistoriesDiverged, std::move(diverged.conflict));
  BootstrapDecision choice = bootstrap_from(
      *best, best->position,
      "this node has the highest seqno, " + from +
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
  const auto node = std::ranges::find_if(nodes, [&history](const RecoveredPosition& entry) {
    const bool known = entry.node == history.last_bootstrap_node && !entry.foreign;
    return !known && entry.unavailable.empty() && entry.data != DataState::Empty;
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
  // All of them must stop first, or one that rejoins would bridge both clusters (galera.md 1.2).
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
  // Ignore bootstraps whose data has since been wiped.
  const Epoch wiped = state.get(fact::kWipedEpoch);
  for (const Intent& intent : state.intents) {
    const bool counts = intent.kind() == IntentKind::Bootstrap && intent_epoch(intent) > wiped &&
                        !intent.outcome.refused;
    if (counts) history.last_bootstrap_node = intent.node;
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
