#include "coordinator/policy/view_of.h"

#include <algorithm>

#include "common/explanation.h"
#include "coordinator/model/critical_path.h"
#include "coordinator/model/report.h"
#include "coordinator/model/serving.h"
#include "coordinator/policy/gate_join.h"
#include "coordinator/policy/lines.h"
#include "coordinator/policy/pause.h"
#include "coordinator/policy/plan_recover.h"
#include "coordinator/policy/positions.h"
#include "coordinator/policy/spec_builder.h"
#include "coordinator/policy/stop_order.h"
#include "coordinator/policy/why.h"

namespace skep::coordinator {
namespace {

using protocol::RoomState;
using protocol::Stage;

/// The ledger knows an agent there, and it is not heard.
bool is_lost(const Situation& situation, const NodeState& node) {
  if (node.phase == Phase::Lost) return true;
  if (situation.request.climbs() || node.phase == Phase::Speaking) return false;
  return !nothing_there(situation.record, node.name);
}

std::optional<Duration> last_seen(const Situation& situation, const NodeState& node) {
  if (node.heard) return situation.now.tick - *node.heard;
  const auto seen = situation.record.find(fact::kLastSeen.of(node.name));
  if (!seen) return std::nullopt;
  return std::max(situation.now.utc - *seen, Duration{0});
}

void beside(const Situation& situation, const NodeState& node, NodeView& view) {
  const RoomSeen* room = hindered(node);
  const bool room_refused = room != nullptr && room->report.state == RoomState::Refused;
  if (node.refused || room_refused) {
    view.beside = Beside::Refused;
    view.beside_words = node.refused ? one_line(node.refused->message) : headline(room->report);
  } else if (down_done(situation.record) && !situation.request.climbs()) {
    view.beside = Beside::Stopped;
    view.beside_words = "its layers are off by `skep down`";
  } else if (paused(situation.record, node.name)) {
    view.beside = Beside::Paused;
    view.beside_words = paused_words(situation.record, node.name);
  } else if (is_lost(situation, node)) {
    view.beside = Beside::Lost;
    view.beside_words = node.phase == Phase::Absent ? "its machine is off" : "its agent is silent";
  }
}

Stage last_proved(const Situation& situation, const NodeState& node) {
  // Rooms that were proved for a `down` hold nothing any more, whoever tells of them since.
  const Record& record = situation.record;
  return stage_since(
      node, record.get(down_done(record) ? fact::kGeneration : fact::kIncarnationBaseGeneration));
}

/// Of a lost node: where it stood when it was last heard, which may be before this command began.
Stage stage_before(const Situation& situation, const NodeState& node) {
  if (node.hello) return last_proved(situation, node);
  return situation.record.find(fact::kLastStage.of(node.name)).value_or(Stage::Enrolled);
}

/// The room it is at: what it works on, or what hinders it.
const RoomSeen* at_room(const NodeState& node) {
  for (const auto& [name, room] : node.rooms) {
    if (room.report.state == RoomState::Working) return &room;
  }
  return hindered(node);
}

void doing(const Situation& situation, const NodeState& node, NodeView& view) {
  view.since = situation.now.tick - node.since;
  if (node.phase != Phase::Speaking) {
    view.doing = node.calls.failures > 0 ? node.calls.words : node.phase_words;
    if (node.machine && !node.machine->words.empty()) view.doing = node.machine->words;
    return;
  }
  const std::string& uuid = situation.record.get(fact::kStateUuid);
  const bool watches = situation.request.aim == Aim::Watch;
  const bool climbs = watches || (situation.request.climbs() && !takes_down(situation));
  if (climbs && node.sent) {
    const Climb way = climb(situation, node);
    if (stage_of(node, true) >= way.until && !way.held.open) {
      view.doing = way.held.words;
      view.gate = way.held.reason;
    }
  }
  if (const RoomSeen* room = at_room(node); room != nullptr && !view.gate) {
    view.doing = headline(room->report);
    view.reconciler = room->report.room.value;
    // Between two tries it fails all the same.
    view.since = situation.now.tick - room->failing_since.value_or(room->state_since);
  } else if (view.doing.empty() && stage_of(node, false) == Stage::Serving) {
    view.doing = not_serving(node, membership(situation.fleet, uuid), uuid);
  }
  const bool transfers = node.health && node.health->galera.phase != protocol::GaleraPhase::None;
  if (transfers && !view.gate && at_room(node) != nullptr)
    view.doing += ", " + describe_phase(node.health->galera);
}

void rooms(const Situation& situation, const NodeState& node, NodeView& view) {
  std::vector<const decltype(node.rooms)::value_type*> in_order;
  for (const auto& one : node.rooms) in_order.push_back(&one);
  std::ranges::stable_sort(in_order, {}, [](const auto* one) { return one->second.report.stage; });
  view.rooms.reserve(in_order.size());
  for (const auto* one : in_order) {
    const auto& [name, room] = *one;
    view.rooms.push_back({.name = name,
                          .stage = room.report.stage,
                          .state = room.report.state,
                          .words = one_line(room.report.words),
                          .reason = room.trouble().reason,
                          .explanation = room.trouble().explanation,
                          .changes = room.report.changes,
                          .age = room.report.age + (situation.now.tick - room.at)});
  }
}

StandsAt stands_at(const Record& record, const NodeState& node) {
  if (node.health && node.health->galera.answered) {
    const protocol::GaleraSample& sample = node.health->galera;
    const bool heard = node.phase == Phase::Speaking;
    return {.source = !heard                               ? PositionSource::LastKnown
                      : sample.cluster_status == "Primary" ? PositionSource::RunningPrimary
                                                           : PositionSource::RunningNonPrimary,
            .uuid = sample.state_uuid,
            .seqno = sample.last_committed};
  }
  if (left_out(record, node.name)) return {.source = PositionSource::Excluded};
  // A `down` that waits for somebody asks for no census: it wrote down where each stood.
  const auto stopped_at = record.find(fact::kStoppedPosition.of(node.name));
  const bool goes_down = down_begun(record);
  const DataState data = goes_down ? DataState::HasState : node.position_findings().data;
  // Before it joined, it was.
  if (data == DataState::Empty && is_member(record, node.name)) return {};
  if (data == DataState::Empty) return {.source = PositionSource::Empty};
  if (data == DataState::InterruptedSst || data == DataState::Partial)
    return {.source = PositionSource::IncompleteCopy};
  const auto position = goes_down ? stopped_at : node.position_findings().position;
  const bool runs = node.health && node.health->galera.container_running;
  if (data != DataState::HasState || runs || !position || !position->usable()) return {};
  // As it was left, and found so again; an older copy of the ledger does not know who ran since.
  const bool knows = !node.hello || node.hello->kept.epoch <= record.get(fact::kEpoch);
  const bool last = knows && record.get(fact::kLastMember) == node.name && stopped_at == position;
  const bool ahead = node.position_findings().ahead_of.has_value();
  const PositionSource found = !node.position_findings().interrupted_ddl
                                   ? PositionSource::Recovered
                                   : PositionSource::InSchemaChange;
  const PositionSource source = last    ? PositionSource::StoppedLast
                                : ahead ? PositionSource::AheadOfCluster
                                        : found;
  return {.source = source, .uuid = position->uuid, .seqno = position->seqno};
}

NodeView node_view(const Situation& situation, const NodeState& node) {
  NodeView view{.name = node.name,
                .stage = shown_stage(situation, node),
                .seen = last_seen(situation, node),
                .address = situation.record.get(fact::kPrivateAddress.of(node.name)),
                .health = node.health,
                .stands_at = stands_at(situation.record, node)};
  if (node.machine) {
    view.machine_kind = node.machine->kind;
    if (view.address.empty()) view.address = node.machine->private_address;
  }
  if (view.health && node.heard) view.health->age += situation.now.tick - *node.heard;
  beside(situation, node, view);
  if (view.beside == Beside::Lost) view.stage = stage_before(situation, node);
  doing(situation, node, view);
  rooms(situation, node, view);
  explain(situation, node, view);
  return view;
}

}  // namespace

Stage shown_stage(const Situation& situation, const NodeState& node) {
  const Stage stage = last_proved(situation, node);
  // `down` has its rooms proved, too: that they hold nothing any more.
  const bool runs = node.health && node.health->galera.container_running;
  if (node.down_goal != 0 && !runs) return std::min(stage, Stage::Enrolled);
  if (stage < Stage::Networked) return stage;
  const std::string& uuid = situation.record.get(fact::kStateUuid);
  const std::string missing = not_serving(node, membership(situation.fleet, uuid), uuid);
  if (stage == Stage::Serving && missing.empty()) return Stage::Serving;
  if (node.phase == Phase::Lost) return stage;
  return in_primary(node, uuid) ? Stage::Seeded : Stage::Networked;
}

View view_of(const Situation& situation, const std::vector<LedgerEvent>& events, const Now& began) {
  View view{.cluster = situation.config.cluster,
            .provider = name(situation.config.provider),
            .at = situation.now.utc,
            .until = asked_stage(situation),
            .state_uuid = situation.record.get(fact::kStateUuid),
            .highest_seqno = situation.record.get(fact::kHighestSeqno),
            .running = situation.now.tick - began.tick,
            .down = down_done(situation.record)};
  const NodeSpans bars = spans(events, began.utc, began.utc + view.running);
  std::vector<NodeId> names;
  for (const NodeState& node : situation.fleet.nodes) {
    NodeView one = node_view(situation, node);
    names.push_back(node.name);
    if (const auto bar = bars.find(node.name); bar != bars.end()) one.spans = bar->second;
    view.serves =
        view.serves || in_primary(node, view.state_uuid) || takes_statements(node, view.state_uuid);
    for (const RoomView& room : one.rooms) view.oldest_look = std::max(view.oldest_look, room.age);
    for (const auto& [name, room] : node.rooms) {
      view.looks += room.looks > 0 ? room.looks : room.report.looks;
    }
    view.nodes.push_back(std::move(one));
  }
  view.plan = plan_lines(situation);
  if (situation.request.climbs()) {
    view.critical_path = critical_path(bars);
    view.left =
        still_to_go(bars, names, situation.record.facts.all(fact::kStepDuration), view.running);
  }
  return view;
}

}  // namespace skep::coordinator
