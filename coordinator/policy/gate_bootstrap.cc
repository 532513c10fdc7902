#include "coordinator/policy/gate_bootstrap.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "common/check.h"

namespace skep::coordinator {
namespace {

SeedChoice held(Reason reason, std::string words) {
  return {.gate = Gate::wait(reason, std::move(words))};
}
SeedChoice refused(Reason reason, std::string words, NodeId about = {}) {
  return {.gate = Gate::refuse(reason, std::move(words), std::move(about))};
}

SeedChoice seed(const Census& node, std::optional<Position> from, std::string because) {
  return {.gate = Gate::go(),
          .seed = Seed{.node = node.node, .from = std::move(from)},
          .because = std::move(because)};
}

/// Everybody answered and promised; nothing is known of nobody.
std::optional<SeedChoice> incomplete(const History& history, std::span<const Census> nodes) {
  for (const Census& node : nodes) {
    if (!node.absent.empty()) {
      return held(
          Reason::AwaitingPositions,
          "waits to seed: " + node.absent + "; nobody seeds while one node's data is not known");
    }
    // A report of before it was found came late.
    if (node.data == DataState::HasState && !node.running &&
        node.position.uuid == protocol::kZeroUuid) {
      return held(Reason::AwaitingPositions,
                  "waits to seed: the position on " + node.node.value + " is not found yet");
    }
    if (node.promised != history.epoch) {
      return held(Reason::AwaitingEpochPromise, "waits to seed: " + node.node.value +
                                                    " has yet to promise epoch " +
                                                    std::to_string(history.epoch));
    }
  }
  return std::nullopt;
}

/// A Primary component is there already.
std::optional<SeedChoice> serves_already(const History& history, std::span<const Census> nodes) {
  for (const Census& node : nodes) {
    if (!node.running || !node.primary) continue;
    const bool ours = history.state_uuid.empty() ? node.node == history.last_seeder
                                                 : node.uuid == history.state_uuid;
    const std::string runs =
        node.node.value + " runs a Primary component with state UUID " + node.uuid;
    if (!ours && history.state_uuid.empty()) {
      return refused(
          Reason::UnknownPrimary,
          runs +
              ", and the ledger knows none: it is an older copy, or another cluster's. Use "
              "the newer one; where that is lost, move .skep/ledger.db* elsewhere, then "
              "`skep adopt`");
    }
    if (!ours) {
      return refused(Reason::MemberUuidMismatch,
                     runs + ", and the ledger knows " + history.state_uuid +
                         ": another history, or a split. " + leave_other_history(node.node),
                     node.node);
    }
    return SeedChoice{.gate = Gate::go(),
                      .primary = node.node,
                      .because = node.node.value + " is Primary already; nothing is seeded"};
  }
  return std::nullopt;
}

/// Where a member runs, nobody seeds.
std::optional<SeedChoice> runs_already(std::span<const Census> nodes) {
  const auto node = std::ranges::find_if(nodes, &Census::running);
  if (node == nodes.end()) return std::nullopt;
  return held(Reason::MemberStillRunning,
              "waits to seed: " + node->node.value +
                  "'s member runs and is not Primary; it may yet find its peers");
}

SeedChoice first_seed(const History& history, std::span<const Census> nodes) {
  const auto last = std::ranges::find(nodes, history.last_seeder, &Census::node);
  if (last == nodes.end())
    return seed(nodes.front(), std::nullopt, "every node's directory is empty");
  if (last->data == DataState::HasState && last->position.usable()) {
    return seed(*last, last->position,
                "it had begun to seed in an earlier epoch and holds what came of it");
  }
  return seed(*last, std::nullopt,
              "it had begun to seed in an earlier epoch and nothing came of it");
}

bool candidate(const History& history, const Census& node) {
  return node.data == DataState::HasState && node.position.usable() &&
         node.position.uuid == history.state_uuid && !node.left_out;
}

/// The best position of the pinned history; ties go to whose branch was gone on with, then to who
/// had begun no schema change, then to who was ahead of its group, since that one's last number are
/// rows, then to the member that was stopped last.
const Census* best_of(const History& history, std::span<const Census> nodes) {
  const Census* best = nullptr;
  for (const Census& node : nodes) {
    if (!candidate(history, node)) continue;
    const bool ahead = best == nullptr || node.position.seqno > best->position.seqno;
    const bool level = best != nullptr && node.position.seqno == best->position.seqno;
    const bool later = level && (node.ahead_of.has_value() ||
                                 (node.node == history.last_stopped && !best->ahead_of));
    const bool surer = level && node.unsure != best->unsure ? best->unsure : later;
    const bool tie = level && node.anew != best->anew ? best->anew : surer;
    if (ahead || tie) best = &node;
  }
  return best;
}

/// Whoever a recovery went on without may be all that is left by now: that is no empty cluster.
SeedChoice nobody_to_seed(const History& history, std::span<const Census> nodes) {
  const auto other = std::ranges::find_if(nodes, [&history](const Census& node) {
    return node.left_out && node.position.usable() && node.position.uuid == history.state_uuid;
  });
  if (other != nodes.end()) {
    return refused(
        Reason::OnlyExcludedNodeHasData,
        "only " + other->node.value + " holds data of the pinned history, " +
            to_string(other->position) +
            ", and a recovery had gone on without it: nobody seeds from there. Bring another "
            "node's disk back. Where none comes, copy that data folder to another machine, dump it "
            "there with a MariaDB of its own, and load the dump into a new cluster",
        other->node);
  }
  return refused(
      Reason::NoNodeHasData,
      "no node holds a position of the pinned history " + history.state_uuid +
          ": every directory is empty, partial or in the middle of a transfer. Bring back a "
          "disk that holds one. Where there is none, save a copy of every data folder; after that "
          "`skep down --wipe-data`, then `skep up` begins anew, and takes your last dump: "
          "`skep sql NODE < FILE`");
}

SeedChoice seed_again(const History& history, std::span<const Census> nodes) {
  for (const Census& node : nodes) {
    const bool foreign = node.data == DataState::HasState &&
                         node.position.uuid != protocol::kZeroUuid &&
                         node.position.uuid != history.state_uuid;
    if (foreign) {
      return refused(Reason::DataUuidMismatch,
                     node.node.value + " holds " + to_string(node.position) +
                         ", another history than the pinned " + history.state_uuid +
                         ": nothing is seeded over it. Where the pinned one is right, save what is "
                         "wanted there, move the data folder elsewhere, then `skep up`",
                     node.node);
    }
  }
  const Census* best = best_of(history, nodes);
  if (best == nullptr) return nobody_to_seed(history, nodes);
  const std::string from = std::to_string(best->position.seqno);
  const std::int64_t short_by = history.highest_seqno - best->position.seqno;
  const bool given_up = short_by > 0 && history.lose_after == best->position.seqno;
  if (short_by > 0 && (!given_up || !history.unnamed.empty())) {
    const std::string below = "the best position, " + from + " on " + best->node.value +
                              ", is below " + std::to_string(history.highest_seqno) +
                              ", which was seen committed: ";
    if (!history.unnamed.empty()) {
      return refused(Reason::NodeNotInConfig,
                     below + history.unnamed +
                         " may hold the rest, and skep.yaml does not name it. Name it there again");
    }
    SeedChoice choice =
        refused(Reason::BelowHighWaterMark,
                below + "a seed from it would lose up to " + std::to_string(short_by) +
                    " transactions that were seen, and any that were not; bring the missing disk " +
                    "back. Where it is gone for good, `" + history.command + " --lose-after " +
                    from + "` goes on without them");
    choice.gate.lose_after = best->position.seqno;
    return choice;
  }
  Parting parted = parting(*best, nodes);
  if (!parted.held.empty()) return refused(Reason::HistoriesDiverged, std::move(parted.held));
  SeedChoice choice = seed(*best, best->position,
                           "it holds the highest position of the pinned history, " + from +
                               (given_up ? ", and what was committed after that is given up" : ""));
  if (best->unsure) choice.because += "; a schema change was cut there: see whether it was made";
  choice.parting = std::move(parted);
  return choice;
}

}  // namespace

std::optional<Gate> unknown_data(const History& history, std::span<const Census> nodes) {
  if (!history.state_uuid.empty()) return std::nullopt;
  const auto node = std::ranges::find_if(nodes, [&history](const Census& one) {
    const bool known = one.node == history.last_seeder && !one.foreign;
    return !known && one.absent.empty() && one.data != DataState::Empty;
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

SeedChoice choose_seed(const History& history, std::span<const Census> nodes) {
  CHECK(!nodes.empty(), "a cluster without nodes");
  if (auto choice = incomplete(history, nodes)) return *choice;
  if (auto choice = serves_already(history, nodes)) return *choice;
  if (auto gate = unknown_data(history, nodes)) return {.gate = std::move(*gate)};
  if (auto choice = runs_already(nodes)) return *choice;
  return history.state_uuid.empty() ? first_seed(history, nodes) : seed_again(history, nodes);
}

std::string leave_other_history(const NodeId& node) {
  const std::string& name = node.value;
  // One that joins while another of them is Primary bridges both (galera.md 1.2).
  return "Where other nodes hold the pinned one, and that is right: save what is wanted on " +
         name + ", `skep ssh " + name + " -- docker stop -t 300 db-" + name +
         "`, and first so on every node of that history; move their data folders elsewhere, then "
         "`skep up`";
}

History history_of(const Record& record) {
  History history{.epoch = record.get(fact::kEpoch),
                  .state_uuid = record.get(fact::kStateUuid),
                  .highest_seqno = record.get(fact::kHighestSeqno),
                  .last_stopped = record.get(fact::kLastStoppedNode)};
  // What was wiped since is no reason to prefer a node.
  const Epoch wiped = record.get(fact::kWipedEpoch);
  for (const Intent& intent : record.intents) {
    const bool counts = intent.kind() == IntentKind::Bootstrap && epoch_of(intent) > wiped &&
                        !intent.outcome.refused;
    if (counts) history.last_seeder = intent.node;
  }
  return history;
}

Epoch epoch_of(const Intent& intent) {
  return intent.kind() == IntentKind::Recovery ? intent.as<RecoveryIntent>().epoch
                                               : intent.as<BootstrapIntent>().epoch;
}

const Intent* seed_intent(const Record& record, Epoch epoch) {
  const auto found =
      std::find_if(record.intents.rbegin(), record.intents.rend(), [&](const Intent& one) {
        return one.kind() == IntentKind::Bootstrap && epoch_of(one) == epoch;
      });
  return epoch == 0 || found == record.intents.rend() ? nullptr : &*found;
}

}  // namespace skep::coordinator
