#include "coordinator/policy/gate_bootstrap.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "common/check.h"

namespace skep::coordinator {
namespace {

BootstrapDecision defer_bootstrap(Reason reason, std::string message) {
  return {.gate = Gate::wait(reason, std::move(message))};
}
BootstrapDecision refuse_bootstrap(Reason reason, std::string message, NodeId node = {}) {
  return {.gate = Gate::refuse(reason, std::move(message), std::move(node))};
}

BootstrapDecision bootstrap_from(const RecoveredPosition& node, std::optional<Position> from, std::string message) {
  return {.gate = Gate::pass(),
          .source = BootstrapSource{.node = node.node, .from = std::move(from)},
          .message = std::move(message)};
}

/// Everybody answered and promised; nothing is known of nobody.
std::optional<BootstrapDecision> check_all_reported(const BootstrapHistory& history, std::span<const RecoveredPosition> nodes) {
  for (const RecoveredPosition& node : nodes) {
    if (!node.unavailable.empty()) {
      return defer_bootstrap(
          Reason::AwaitingPositions,
          "waits to seed: " + node.unavailable + "; nobody seeds while one node's data is not known");
    }
    // A report of before it was found came late.
    if (node.data == DataState::HasState && !node.running &&
        node.position.uuid == protocol::kZeroUuid) {
      return defer_bootstrap(Reason::AwaitingPositions,
                  "waits to seed: the position on " + node.node.value + " is not found yet");
    }
    if (node.promised_epoch != history.epoch) {
      return defer_bootstrap(Reason::AwaitingEpochPromise, "waits to seed: " + node.node.value +
                                                    " has yet to promise epoch " +
                                                    std::to_string(history.epoch));
    }
  }
  return std::nullopt;
}

/// A Primary component is there already.
std::optional<BootstrapDecision> check_existing_primary(const BootstrapHistory& history, std::span<const RecoveredPosition> nodes) {
  for (const RecoveredPosition& node : nodes) {
    if (!node.running || !node.primary) continue;
    const bool ours = history.state_uuid.empty() ? node.node == history.last_bootstrap_node
                                                 : node.uuid == history.state_uuid;
    const std::string problem =
        node.node.value + " runs a Primary component with state UUID " + node.uuid;
    if (!ours && history.state_uuid.empty()) {
      return refuse_bootstrap(
          Reason::UnknownPrimary,
          problem +
              ", and the ledger knows none: it is an older copy, or another cluster's. Use "
              "the newer one; where that is lost, move .skep/ledger.db* elsewhere, then "
              "`skep adopt`");
    }
    if (!ours) {
      return refuse_bootstrap(Reason::MemberUuidMismatch,
                     problem + ", and the ledger knows " + history.state_uuid +
                         ": another history, or a split. " + describe_uuid_mismatch_fix(node.node),
                     node.node);
    }
    return BootstrapDecision{.gate = Gate::pass(),
                      .primary = node.node,
                      .message = node.node.value + " is Primary already; nothing is seeded"};
  }
  return std::nullopt;
}

/// Where a member runs, nobody seeds.
std::optional<BootstrapDecision> check_none_running(std::span<const RecoveredPosition> nodes) {
  const auto node = std::ranges::find_if(nodes, &RecoveredPosition::running);
  if (node == nodes.end()) return std::nullopt;
  return defer_bootstrap(Reason::MemberStillRunning,
              "waits to seed: " + node->node.value +
                  "'s member runs and is not Primary; it may yet find its peers");
}

BootstrapDecision choose_first_bootstrap(const BootstrapHistory& history, std::span<const RecoveredPosition> nodes) {
  const auto last = std::ranges::find(nodes, history.last_bootstrap_node, &RecoveredPosition::node);
  if (last == nodes.end())
    return bootstrap_from(nodes.front(), std::nullopt, "every node's directory is empty");
  if (last->data == DataState::HasState && last->position.usable()) {
    return bootstrap_from(*last, last->position,
                "it had begun to seed in an earlier epoch and holds what came of it");
  }
  return bootstrap_from(*last, std::nullopt,
              "it had begun to seed in an earlier epoch and nothing came of it");
}

bool is_candidate(const BootstrapHistory& history, const RecoveredPosition& node) {
  return node.data == DataState::HasState && node.position.usable() &&
         node.position.uuid == history.state_uuid && !node.excluded;
}

/// The best position of the pinned history; ties go to whose branch was gone on with, then to who
/// had begun no schema change, then to who was ahead of its group, since that one's last number are
/// rows, then to the member that was stopped last.
const RecoveredPosition* best_candidate(const BootstrapHistory& history, std::span<const RecoveredPosition> nodes) {
  const RecoveredPosition* best = nullptr;
  for (const RecoveredPosition& node : nodes) {
    if (!is_candidate(history, node)) continue;
    const bool ahead = best == nullptr || node.position.seqno > best->position.seqno;
    const bool tied = best != nullptr && node.position.seqno == best->position.seqno;
    const bool wins_by_recency = tied && (node.ahead_of.has_value() ||
                                 (node.node == history.last_stopped && !best->ahead_of));
    const bool wins_by_ddl = tied && node.interrupted_ddl != best->interrupted_ddl ? best->interrupted_ddl : wins_by_recency;
    const bool wins_tie = tied && node.force_sst != best->force_sst ? best->force_sst : wins_by_ddl;
    if (ahead || wins_tie) best = &node;
  }
  return best;
}

/// Whoever a recovery went on without may be all that is left by now: that is no empty cluster.
BootstrapDecision refuse_without_candidate(const BootstrapHistory& history, std::span<const RecoveredPosition> nodes) {
  const auto other = std::ranges::find_if(nodes, [&history](const RecoveredPosition& node) {
    return node.excluded && node.position.usable() && node.position.uuid == history.state_uuid;
  });
  if (other != nodes.end()) {
    return refuse_bootstrap(
        Reason::OnlyExcludedNodeHasData,
        "only " + other->node.value + " holds data of the pinned history, " +
            to_string(other->position) +
            ", and a recovery had gone on without it: nobody seeds from there. Bring another "
            "node's disk back. Where none comes, copy that data folder to another machine, dump it "
            "there with a MariaDB of its own, and load the dump into a new cluster",
        other->node);
  }
  return refuse_bootstrap(
      Reason::NoNodeHasData,
      "no node holds a position of the pinned history " + history.state_uuid +
          ": every directory is empty, partial or in the middle of a transfer. Bring back a "
          "disk that holds one. Where there is none, save a copy of every data folder; after that "
          "`skep down --wipe-data`, then `skep up` begins anew, and takes your last dump: "
          "`skep sql NODE < FILE`");
}

BootstrapDecision choose_highest_position(const BootstrapHistory& history, std::span<const RecoveredPosition> nodes) {
  for (const RecoveredPosition& node : nodes) {
    const bool foreign = node.data == DataState::HasState &&
                         node.position.uuid != protocol::kZeroUuid &&
                         node.position.uuid != history.state_uuid;
    if (foreign) {
      return refuse_bootstrap(Reason::DataUuidMismatch,
                     node.node.value + " holds " + to_string(node.position) +
                         ", another history than the pinned " + history.state_uuid +
                         ": nothing is seeded over it. Where the pinned one is right, save what is "
                         "wanted there, move the data folder elsewhere, then `skep up`",
                     node.node);
    }
  }
  const RecoveredPosition* best = best_candidate(history, nodes);
  if (best == nullptr) return refuse_without_candidate(history, nodes);
  const std::string from = std::to_string(best->position.seqno);
  const std::int64_t shortfall = history.highest_seqno - best->position.seqno;
  const bool loss_accepted = shortfall > 0 && history.lose_after == best->position.seqno;
  if (shortfall > 0 && (!loss_accepted || !history.unlisted_nodes.empty())) {
    const std::string below = "the best position, " + from + " on " + best->node.value +
                              ", is below " + std::to_string(history.highest_seqno) +
                              ", which was seen committed: ";
    if (!history.unlisted_nodes.empty()) {
      return refuse_bootstrap(Reason::NodeNotInConfig,
                     below + history.unlisted_nodes +
                         " may hold the rest, and skep.yaml does not name it. Name it there again");
    }
    BootstrapDecision choice =
        refuse_bootstrap(Reason::BelowHighWaterMark,
                below + "a seed from it would lose up to " + std::to_string(shortfall) +
                    " transactions that were seen, and any that were not; bring the missing disk " +
                    "back. Where it is gone for good, `" + history.command + " --lose-after " +
                    from + "` goes on without them");
    choice.gate.lose_after = best->position.seqno;
    return choice;
  }
  Divergence diverged = find_divergence(*best, nodes);
  if (!diverged.conflict.empty()) return refuse_bootstrap(Reason::HistoriesDiverged, std::move(diverged.conflict));
  BootstrapDecision choice = bootstrap_from(*best, best->position,
                           "it holds the highest position of the pinned history, " + from +
                               (loss_accepted ? ", and what was committed after that is given up" : ""));
  if (best->interrupted_ddl) choice.message += "; a schema change was cut there: see whether it was made";
  choice.divergence = std::move(diverged);
  return choice;
}

}  // namespace

std::optional<Gate> check_unknown_data(const BootstrapHistory& history, std::span<const RecoveredPosition> nodes) {
  if (!history.state_uuid.empty()) return std::nullopt;
  const auto node = std::ranges::find_if(nodes, [&history](const RecoveredPosition& entry) {
    const bool known = entry.node == history.last_bootstrap_node && !entry.foreign;
    return !known && entry.unavailable.empty() && entry.data != DataState::Empty;
  });
  if (node == nodes.end()) return std::nullopt;
  return Gate::refuse(
      Reason::UnknownData,
      node->node.value + " holds a database (" + std::string(to_string(node->data)) + ", " +
          to_string(node->position) +
          ") that this ledger does not know: nothing was seeded. Where it is this "
          "cluster's, use the newest ledger; where that is lost, move .skep/ledger.db* "
          "elsewhere, then `skep adopt`. Else save what is wanted there, move the data "
          "folder elsewhere, then `skep up`",
      node->node);
}

BootstrapDecision choose_bootstrap_node(const BootstrapHistory& history, std::span<const RecoveredPosition> nodes) {
  CHECK(!nodes.empty(), "a cluster without nodes");
  if (auto choice = check_all_reported(history, nodes)) return *choice;
  if (auto choice = check_existing_primary(history, nodes)) return *choice;
  if (auto gate = check_unknown_data(history, nodes)) return {.gate = std::move(*gate)};
  if (auto choice = check_none_running(nodes)) return *choice;
  return history.state_uuid.empty() ? choose_first_bootstrap(history, nodes) : choose_highest_position(history, nodes);
}

std::string describe_uuid_mismatch_fix(const NodeId& node) {
  const std::string& name = node.value;
  // One that joins while another of them is Primary bridges both (galera.md 1.2).
  return "Where other nodes hold the pinned one, and that is right: save what is wanted on " +
         name + ", `skep ssh " + name + " -- docker stop -t 300 db-" + name +
         "`, and first so on every node of that history; move their data folders elsewhere, then "
         "`skep up`";
}

BootstrapHistory bootstrap_history(const ClusterState& state) {
  BootstrapHistory history{.epoch = state.get(fact::kEpoch),
                  .state_uuid = state.get(fact::kStateUuid),
                  .highest_seqno = state.get(fact::kHighestSeqno),
                  .last_stopped = state.get(fact::kLastStoppedNode)};
  // What was wiped since is no reason to prefer a node.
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
