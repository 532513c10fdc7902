#include "coordinator/policy/gate_bootstrap.h"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>

#include "common/check.h"

namespace skep::coordinator {
namespace {

SeedChoice held(std::string words) {
  return {.gate = Gate::wait(std::move(words))};
}
SeedChoice refused(std::string words, NodeId about = {}) {
  return {.gate = Gate::refuse(std::move(words), std::move(about))};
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
      return held("waits to seed: " + node.absent +
                  "; nobody seeds while one node's data is not known");
    }
    // A report of before it was found came late.
    if (node.data == "state" && !node.running && node.position.uuid == kNoUuid) {
      return held("waits to seed: the position on " + node.node.value + " is not found yet");
    }
    if (node.promised != history.epoch) {
      return held("waits to seed: " + node.node.value + " has yet to promise epoch " +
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
      return refused(runs +
                     ", and the ledger knows none: it is an older copy, or another cluster's. Use "
                     "the newer one; where that is lost, move .skep/ledger.db* elsewhere, then "
                     "`skep adopt`");
    }
    if (!ours) {
      return refused(runs + ", and the ledger knows " + history.state_uuid +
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
  return held("waits to seed: " + node->node.value +
              "'s member runs and is not Primary; it may yet find its peers");
}

SeedChoice first_seed(const History& history, std::span<const Census> nodes) {
  const auto last = std::ranges::find(nodes, history.last_seeder, &Census::node);
  if (last == nodes.end())
    return seed(nodes.front(), std::nullopt, "every node's directory is empty");
  if (last->data == "state" && last->position.real()) {
    return seed(*last, last->position,
                "it had begun to seed in an earlier epoch and holds what came of it");
  }
  return seed(*last, std::nullopt,
              "it had begun to seed in an earlier epoch and nothing came of it");
}

bool candidate(const History& history, const Census& node) {
  return node.data == "state" && node.position.real() && node.position.uuid == history.state_uuid &&
         !node.left_out;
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
    return node.left_out && node.position.real() && node.position.uuid == history.state_uuid;
  });
  if (other != nodes.end()) {
    return refused(
        "only " + other->node.value + " holds data of the pinned history, " +
            words(other->position) +
            ", and a recovery had gone on without it: nobody seeds from there. Bring another "
            "node's disk back. Where none comes, copy that data folder to another machine, dump it "
            "there with a MariaDB of its own, and load the dump into a new cluster",
        other->node);
  }
  return refused(
      "no node holds a position of the pinned history " + history.state_uuid +
      ": every directory is empty, partial or in the middle of a transfer. Bring back a "
      "disk that holds one. Where there is none, save a copy of every data folder; after that "
      "`skep down --wipe-data`, then `skep up` begins anew, and takes your last dump: "
      "`skep sql NODE < FILE`");
}

SeedChoice seed_again(const History& history, std::span<const Census> nodes) {
  for (const Census& node : nodes) {
    const bool foreign = node.data == "state" && node.position.uuid != kNoUuid &&
                         node.position.uuid != history.state_uuid;
    if (foreign) {
      return refused(node.node.value + " holds " + words(node.position) +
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
      return refused(below + history.unnamed +
                     " may hold the rest, and skep.yaml does not name it. Name it there again");
    }
    return refused(below + "a seed from it would lose up to " + std::to_string(short_by) +
                   " transactions that were seen, and any that were not; bring the missing disk " +
                   "back. Where it is gone for good, `" + history.command + " --lose-after " +
                   from + "` goes on without them");
  }
  Parting parted = parting(*best, nodes);
  if (!parted.held.empty()) return refused(std::move(parted.held));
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
    return !known && one.absent.empty() && one.data != "empty";
  });
  if (node == nodes.end()) return std::nullopt;
  return Gate::refuse(
      node->node.value + " holds a database (" + node->data + ", " + words(node->position) +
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
  History history{.epoch = record.number("epoch"),
                  .state_uuid = record.fact("state_uuid"),
                  .highest_seqno = record.position("highest_seqno"),
                  .last_stopped = NodeId(record.fact("last_stopped"))};
  // What was wiped since is no reason to prefer a node.
  const Epoch wiped = record.number("wiped_epoch");
  for (const Intent& intent : record.intents) {
    const bool refused =
        intent.state == IntentState::Failed && intent.result.starts_with(kSeedRefused);
    const bool counts = intent.kind == "seed" && epoch_of(intent) > wiped && !refused;
    if (counts) history.last_seeder = intent.node;
  }
  return history;
}

Epoch epoch_of(const Intent& intent) {
  constexpr std::string_view kHead = "epoch ";
  Epoch epoch = 0;
  if (!intent.detail.starts_with(kHead)) return 0;
  const char* begin = intent.detail.data() + kHead.size();
  std::from_chars(begin, intent.detail.data() + intent.detail.size(), epoch);
  return epoch;
}

std::string seed_detail(Epoch epoch, const Seed& seed) {
  return "epoch " + std::to_string(epoch) + " " +
         (seed.from ? "from " + words(*seed.from) : std::string("empty")) + " " + seed.node.value;
}

std::optional<Seed> seed_of(const Intent& intent) {
  const std::size_t kind = intent.detail.find(' ', std::string_view("epoch ").size());
  if (kind == std::string::npos) return std::nullopt;
  const std::string_view rest = std::string_view(intent.detail).substr(kind + 1);
  Seed seed{.node = intent.node};
  if (rest.starts_with("empty ")) return seed;
  if (!rest.starts_with("from ")) return std::nullopt;
  const std::string_view position = rest.substr(5, rest.rfind(' ') - 5);
  seed.from = parse_position(position);
  return seed.from ? std::optional<Seed>(seed) : std::nullopt;
}

const Intent* seed_intent(const Record& record, Epoch epoch) {
  const auto found =
      std::find_if(record.intents.rbegin(), record.intents.rend(),
                   [&](const Intent& one) { return one.kind == "seed" && epoch_of(one) == epoch; });
  return epoch == 0 || found == record.intents.rend() ? nullptr : &*found;
}

}  // namespace skep::coordinator
