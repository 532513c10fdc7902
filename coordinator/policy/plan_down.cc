// The planned entries of `down`: its beginning, where each member stood, its end.

#include <algorithm>

#include "coordinator/policy/gate_join.h"
#include "coordinator/policy/pause.h"
#include "coordinator/policy/plan.h"
#include "coordinator/policy/positions.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {
namespace {

/// One that was cut is gone on with for what is asked now: whoever does not say it himself neither
/// wipes nor purges.
std::optional<Planned> begin_down(const Situation& situation) {
  const Record& record = situation.record;
  Put put;
  if (!down_begun(record)) {
    put.facts.set(fact::kDown, DownState::InProgress);
    // Where no member was started since the last one, it still holds what that found.
    if (opened(record, fact::kBootstrapGate) && !down_done(record)) {
      put.facts.unset(fact::kLastStoppedNode);
      put.facts.unset(fact::kLastStoppedPosition);
      put.facts.unset(fact::kLastMember);
      for (const NodeState& node : situation.fleet.nodes) {
        put.facts.unset(fact::kStoppedPosition.of(node.name));
      }
    }
  }
  const auto ask = [&](bool asked, Fact<bool> option) {
    if (asked != record.get(option)) put.facts.set(option, asked);
  };
  ask(situation.request.wipe_data, fact::kDownWipesData);
  ask(situation.request.purge, fact::kDownPurges);
  if (put.facts.empty()) return std::nullopt;
  return Planned{.entries = {put}, .event = EventKind::DownStarted, .because = "asked for"};
}

/// Where a member stood when it stopped; the last one to be written is the last that was stopped.
std::optional<Planned> record_stop(const Situation& situation) {
  const Record& record = situation.record;
  for (const NodeState& node : situation.fleet.nodes) {
    const RoomSeen* room = node.room(protocol::reconciler::kGalera);
    const bool told = room != nullptr && node.sent && node.sent->galera.stopped &&
                      node.looked_in_this_run(*room) && node.galera_findings().stopped;
    if (!told) continue;
    const auto& position = node.galera_findings().position;
    if (!position || !position->usable()) continue;
    if (record.get(fact::kStoppedPosition.of(node.name)) == *position) continue;
    Put put{{{fact::kStoppedPosition.of(node.name), *position}}};
    // A recovery went on without it, and it was not let in since: its number means other rows.
    const bool parted =
        record.get(fact::kExcluded.of(node.name)).diverged_at && !join_begun(record, node.name);
    if (position->uuid == record.get(fact::kStateUuid) && !parted) {
      const std::int64_t highest = record.get(fact::kHighestSeqno);
      put.facts.set(fact::kHighestSeqno, std::max(highest, position->seqno));
      // Galera's own word that nobody was left; one that has not joined since may say so of old.
      const bool last_member =
          node.galera_findings().safe_to_bootstrap && is_member(record, node.name);
      if (last_member) put.facts.set(fact::kLastMember, node.name);
      const auto last = record.find(fact::kLastStoppedPosition);
      if (!last || position->seqno >= last->seqno) {
        put.facts.set(fact::kLastStoppedNode, node.name);
        put.facts.set(fact::kLastStoppedPosition, *position);
      }
    }
    return Planned{.entries = {put},
                   .node = node.name,
                   .event = EventKind::MemberStopped,
                   .because = "stopped in order at " + to_string(*position)};
  }
  return std::nullopt;
}

std::optional<Planned> end_down(const Situation& situation, Tick began) {
  const Record& record = situation.record;
  if (!not_in_the_yaml(situation).empty()) return std::nullopt;
  if (order_of_stop(situation, began).step != StopStep::Layers) return std::nullopt;
  const bool all_off = std::ranges::all_of(situation.fleet.nodes, [&](const NodeState& node) {
    return nothing_there(record, node.name) || layers_off(node);
  });
  if (!all_off) return std::nullopt;
  Put put{{{fact::kDown, DownState::Done},
           {fact::kDownWipesData, kUnset},
           {fact::kDownPurges, kUnset}}};
  if (record.get(fact::kDownPurges)) {
    put.facts.set(fact::kPurgedIncarnation, round_of(record));
  }
  if (record.get(fact::kDownWipesData)) {
    put.facts.unset(fact::kStateUuid);
    put.facts.unset(fact::kHighestSeqno);
    put.facts.unset(fact::kLastStoppedNode);
    put.facts.unset(fact::kLastStoppedPosition);
    put.facts.unset(fact::kLastMember);
    put.facts.set(fact::kWipedEpoch, record.get(fact::kEpoch));
    put.facts.unset(fact::kGroupEpoch);
    for (const NodeState& node : situation.fleet.nodes) {
      put.facts.unset(fact::kExcluded.of(node.name));
    }
  }
  return Planned{
      .entries = {put}, .event = EventKind::DownCompleted, .because = "every node proved it"};
}

}  // namespace

std::optional<Planned> plan_down(const Situation& situation, Tick began) {
  // Nothing is done on a paused node, and a `skep resume` that finds a `down` begun waits for it.
  if (auto planned = end_pause(situation)) return planned;
  if (auto planned = begin_down(situation)) return planned;
  if (auto planned = record_stop(situation)) return planned;
  return end_down(situation, began);
}

}  // namespace skep::coordinator
