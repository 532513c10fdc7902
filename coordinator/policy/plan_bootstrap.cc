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

using protocol::RoomState;
using protocol::Stage;

/// Where the others parted from who is left out: a seed that was cut has given numbers of its own.
Position parted_at(const Record& record, const Intent& open, Position from) {
  for (const Intent& one : record.intents) {
    const auto* seed = std::get_if<BootstrapIntent>(&one.params);
    if (seed == nullptr || seed->epoch < epoch_of(open) || !seed->from) continue;
    from.seqno = std::min(from.seqno, seed->from->seqno);
  }
  return from;
}

/// Everything that makes the cluster a seeded one, in one stroke.
Put seeded(const Situation& situation, const NodeId& first, const std::string& uuid,
           const std::optional<Position>& from = {}) {
  const Incarnation round = round_of(situation.record);
  Put put{{{fact::kStateUuid, uuid},
           {fact::kBootstrapGate, round},
           {fact::kLastMember, kUnset},
           {fact::kMember.of(first), round},
           {fact::kExcluded.of(first), kUnset},
           {fact::kMemberBeforeRecovery.of(first), kUnset}}};
  const Intent* open = recovery(situation.record);
  const auto common = situation.record.find(fact::kLastCommonPosition);
  for (const NodeId& node : open == nullptr ? std::vector<NodeId>{} : without(*open)) {
    const auto excluded = fact::kExcluded.of(node);
    // A node that has not rejoined since an earlier exclusion diverged at that earlier position.
    if (node == first || situation.record.get(excluded).diverged_at) continue;
    if (from) {
      put.facts.set(excluded,
                    Exclusion{common.value_or(parted_at(situation.record, *open, *from))});
    } else {
      put.facts.unset(excluded);  // A Primary was already running, so nothing diverged.
    }
  }
  if (common) put.facts.unset(fact::kLastCommonPosition);
  return put;
}

const Intent* begun_seed(const Situation& situation) {
  const Intent* seed = seed_intent(situation.record, situation.record.get(fact::kEpoch));
  return seed != nullptr && seed->state == IntentState::Open ? seed : nullptr;
}

std::string synced_uuid(const NodeState& node) {
  if (node.phase != Phase::Speaking || !node.health) return {};
  const protocol::GaleraSample& sample = node.health->galera;
  const bool synced =
      sample.answered && sample.cluster_status == "Primary" && sample.state == "Synced";
  const bool real =
      parse_position(sample.state_uuid + ":0") && sample.state_uuid != protocol::kZeroUuid;
  return synced && real ? sample.state_uuid : std::string{};
}

/// Numbers above `common` are given anew: who was left out further on holds other rows under them.
void part_earlier(const Record& record, const Position& common, Put& put) {
  for (const NodeId& node : record.facts.nodes_with(fact::kExcluded)) {
    const auto excluded = fact::kExcluded.of(node);
    const auto& diverged = record.get(excluded).diverged_at;
    if (diverged && diverged->seqno > common.seqno) put.facts.set(excluded, Exclusion{common});
  }
}

/// A group that goes on without some gets another name: they are not to find it by their last view.
/// Not before its members are stopped, since one that is Primary by itself keeps the name it has.
std::vector<Entry> begin_entries(const Situation& situation, Intent seed,
                                 const SeedChoice& choice) {
  const Epoch epoch = situation.record.get(fact::kEpoch);
  Put put;
  const Intent* open = recovery(situation.record);
  const bool leaves_out = open != nullptr && !without(*open).empty();
  if (leaves_out) put.facts.set(fact::kGroupEpoch, epoch);
  std::vector<NodeId> anew = choice.parting.anew;
  if (leaves_out && choice.parting.missing_anew) {
    std::ranges::copy(without(*open), std::back_inserter(anew));
  }
  for (const NodeId& node : anew) {
    put.facts.set(fact::kForceSstEpoch.of(node), epoch);
    put.facts.unset(fact::kMember.of(node));  // of an earlier round
  }
  // Of a seed that was cut it holds on: only until then does anybody know of the parting.
  const std::int64_t common = choice.parting.last_common;
  if (common >= 0)
    put.facts.set(fact::kLastCommonPosition, Position{choice.seed->from->uuid, common});
  // Until then nobody but the last one itself has run since.
  const NodeId& last = situation.record.get(fact::kLastMember);
  if (!last.empty() && last != seed.node) put.facts.unset(fact::kLastMember);
  const auto& from = choice.seed->from;
  if (from) part_earlier(situation.record, {from->uuid, common >= 0 ? common : from->seqno}, put);
  // A person settled for less, or for what the others have, and so do the agents from here on.
  const bool less = from && from->seqno < situation.record.get(fact::kHighestSeqno);
  if (less) put.facts.set(fact::kHighestSeqno, from->seqno);
  if (less || leaves_out) put.facts.set(fact::kSeqnoLoweredEpoch, epoch);
  if (put.facts.empty()) return {Begin{std::move(seed)}};
  return {std::move(put), Begin{std::move(seed)}};
}

/// Agents have seen more than this ledger has, where it is an older copy.  Who is left out does not
/// count, nor who has yet to hear that a seed settled for less.
std::optional<Planned> learn_position(const Situation& situation) {
  const Record& record = situation.record;
  std::int64_t highest = record.get(fact::kHighestSeqno);
  NodeId knows;
  for (const NodeState& node : situation.fleet.nodes) {
    if (!node.hello || left_out(record, node.name)) continue;
    const protocol::Kept& kept = node.hello->kept;
    const bool counts = kept.state_uuid == record.get(fact::kStateUuid) &&
                        kept.lowered_in >= record.get(fact::kSeqnoLoweredEpoch);
    if (!counts || kept.highest_seqno <= highest) continue;
    highest = kept.highest_seqno;
    knows = node.name;
  }
  if (knows.empty()) return std::nullopt;
  return Planned{.entries = {Put{{{fact::kHighestSeqno, highest}}}},
                 .node = knows,
                 .event = EventKind::HighestSeqnoRaised,
                 .because = knows.value + " has seen " + std::to_string(highest) + " committed"};
}

/// Returns why the bootstrap has failed, or nullopt while it may still succeed.
std::optional<IntentOutcome> bootstrap_failure(const Situation& situation,
                                               const NodeState& seeder) {
  const RoomSeen* room = seeder.room(protocol::reconciler::kGalera);
  const bool answers = seeder.phase == Phase::Speaking && seeder.health && seeder.sent &&
                       seeder.sent->galera.seeder == seeder.name && room != nullptr &&
                       room->report.goal >= seeder.assign.goal && seeder.looked_for_goal(*room);
  if (!answers) return {};
  const bool runs = seeder.health->galera.container_running;
  const bool cut = seeder.galera_findings().bootstrap_interrupted;
  if (cut && !runs) return IntentOutcome{"it was cut off before anything was committed"};
  // A command ends for that before any patience would.
  const bool refused = seeder.galera_findings().bootstrap_refused;
  if (refused && !runs) {
    return IntentOutcome{.message = "it was refused: " + headline(room->report), .refused = true};
  }
  // A member that died after its seed is started again from its own position; it gets the time.
  const RoomState state = room->report.state;
  const bool rests =
      state == RoomState::Waiting || state == RoomState::Failed || state == RoomState::Refused;
  const Tick now = situation.now.tick;
  if (!rests || now - seeder.goal_at < kSeedPatience) return {};
  if (now - room->state_since < kSeedRests) return {};
  if (cut)
    return IntentOutcome{"it was cut off, and its member looks for a group that nobody forms"};
  if (runs) return std::nullopt;
  return IntentOutcome{"its member does not run: " + room->report.words};
}

/// A group that formed again just as a recovery began.  It ends that, whatever others have yet to
/// say: an engine that hangs says nothing, and is restarted only once others serve.
const NodeState* found_itself(const Situation& situation) {
  const Record& record = situation.record;
  const std::string& uuid = record.get(fact::kStateUuid);
  if (recovery(record) == nullptr || uuid.empty()) return nullptr;
  const auto found = std::ranges::find_if(situation.fleet.nodes, [&](const NodeState& node) {
    return synced_uuid(node) == uuid && !left_out(record, node.name);
  });
  return found == situation.fleet.nodes.end() ? nullptr : &*found;
}

}  // namespace

std::optional<Planned> raise_epoch(const Situation& situation) {
  const Record& record = situation.record;
  if (opened(record, fact::kBootstrapGate)) return std::nullopt;
  const Epoch epoch = record.get(fact::kEpoch);
  const Intent* seed = seed_intent(record, epoch);
  const bool used = epoch == 0 || (seed != nullptr && seed->state != IntentState::Open);
  if (!used) return std::nullopt;
  return Planned{.entries = {Put{{{fact::kEpoch, epoch + 1}}}},
                 .event = EventKind::EpochRaised,
                 .because = epoch == 0 ? "the first seed needs every node's promise"
                                       : "epoch " + std::to_string(epoch) + " has had its seed"};
}

std::vector<Census> censuses(const Situation& situation) {
  std::vector<Census> all;
  all.reserve(situation.fleet.nodes.size());
  for (const NodeState& node : situation.fleet.nodes) {
    if (!goes_without(situation.record, node.name))
      all.push_back(census_of(situation.record, node));
  }
  return all;
}

SeedChoice who_seeds(const Situation& situation) {
  const Record& record = situation.record;
  const std::string stranger = recovery(record) == nullptr ? "" : not_in_the_yaml(situation);
  if (!stranger.empty()) {
    return {.gate = Gate::refuse(
                Reason::NodeNotInConfig,
                "nobody seeds: " + stranger + " may hold the newest rows, and " +
                    situation.config.path + " does not name it. Name it there again; then `" +
                    recover_without(situation.config.provider, stranger) + "` goes on without")};
  }
  if (const NodeState* primary = found_itself(situation)) {
    return {.gate = Gate::go(),
            .primary = primary->name,
            .because = primary->name.value + " is Primary again; nothing is seeded"};
  }
  History history = history_of(record);
  // What came of a first seed only its node knows, which the others' empty folders say nothing of.
  const NodeId& seeder = history.last_seeder;
  const bool away = situation.fleet.find(seeder) == nullptr && !nothing_there(record, seeder);
  if (history.state_uuid.empty() && away) {
    return {.gate = Gate::refuse(Reason::NodeNotInConfig,
                                 "nobody seeds: " + seeder.value +
                                     " had begun to, and may hold rows since. " +
                                     holds_up(situation, seeder))};
  }
  history.lose_after = situation.request.lose_after;
  history.unnamed = not_in_the_yaml(situation);
  if (const Intent* open = recovery(record)) {
    history.command = "skep recover";
    for (const NodeId& node : without(*open)) history.command += " --missing " + node.value;
  }
  SeedChoice choice = choose_seed(history, censuses(situation));
  // What was seen committed is all only where the group ended in order, on a node that is heard.
  const bool is_all = situation.fleet.find(record.get(fact::kLastMember)) != nullptr;
  // Another copy of the ledger may have had a first seed made, and that by the first in line.
  const bool harmless = history.state_uuid.empty() ? !lacks_the_first(situation) : is_all;
  if (!choice.seed || history.unnamed.empty() || harmless) return choice;
  return {.gate =
              Gate::refuse(Reason::NodeNotInConfig,
                           "nobody seeds: " + history.unnamed + " may hold the newest rows, and " +
                               situation.config.path +
                               " does not name it. Name it there again, then `skep up`; where its "
                               "machine is gone for good, `skep replace NODE` before that")};
}

std::optional<Planned> begin_seed(const Situation& situation) {
  const Record& record = situation.record;
  const Epoch epoch = record.get(fact::kEpoch);
  if (opened(record, fact::kBootstrapGate) || epoch == 0 || seed_intent(record, epoch) != nullptr) {
    return std::nullopt;
  }
  if (auto learned = learn_position(situation)) return learned;
  const auto may_be_first = [](const NodeState& node) {
    return (node.health && node.health->galera.answered) ||
           stage_of(node, true) >= Stage::Networked;
  };
  if (std::ranges::none_of(situation.fleet.nodes, may_be_first)) return std::nullopt;
  const SeedChoice choice = who_seeds(situation);
  if (!choice.gate.open) return std::nullopt;
  if (choice.primary) {
    const NodeState* runs = situation.fleet.find(*choice.primary);
    return Planned{.entries = {seeded(situation, *choice.primary, synced_uuid(*runs))},
                   .node = *choice.primary,
                   .event = EventKind::GateOpened,
                   .because = "seeded: " + choice.because};
  }
  const NodeState* seeder = situation.fleet.find(choice.seed->node);
  if (stage_of(*seeder, true) < Stage::Networked) return std::nullopt;
  const auto& from = choice.seed->from;
  const Intent intent{
      .node = seeder->name, .params = BootstrapIntent{epoch, from}, .at = situation.now.utc};
  const std::string source = from ? to_string(*from) : "an empty data directory";
  return Planned{
      .entries = begin_entries(situation, intent, choice),
      .node = seeder->name,
      .event = EventKind::BootstrapStarted,
      .because = "epoch " + std::to_string(epoch) + " from " + source + ": " + choice.because};
}

std::optional<Planned> end_seed(const Situation& situation) {
  const Intent* seed = begun_seed(situation);
  if (seed == nullptr) return std::nullopt;
  const NodeState* seeder = situation.fleet.find(seed->node);
  if (seeder == nullptr) {
    if (!is_gone(situation, seed->node)) return std::nullopt;
    const std::string gone = seed->node.value + " is in the YAML no more, and has no machine";
    return Planned{.entries = {End::failed(*seed, gone)},
                   .node = seed->node,
                   .event = EventKind::BootstrapFailed,
                   .because = gone};
  }
  const std::string& pinned = situation.record.get(fact::kStateUuid);
  const std::string uuid = synced_uuid(*seeder);
  if (!uuid.empty() && (pinned.empty() || pinned == uuid)) {
    return Planned{
        .entries = {seeded(situation, seeder->name, uuid, seed->as<BootstrapIntent>().from),
                    End::done(*seed, uuid)},
        .node = seeder->name,
        .event = EventKind::GateOpened,
        .because = "seeded: " + seeder->name.value + " is Synced, state UUID " + uuid};
  }
  const auto failure = bootstrap_failure(situation, *seeder);
  if (!failure) return std::nullopt;
  return Planned{.entries = {End{seed->node, seed->params, IntentState::Failed, *failure}},
                 .node = seeder->name,
                 .event = EventKind::BootstrapFailed,
                 .because = failure->message};
}

}  // namespace skep::coordinator
