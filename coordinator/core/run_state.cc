#include "coordinator/core/run_state.h"

#include <cstddef>

#include "common/explanation.h"
#include "coordinator/policy/node_number.h"

namespace skep::coordinator {
namespace {

EventKind event_for_phase(Phase phase) {
  switch (phase) {
    case Phase::Absent:
      return EventKind::NodeAbsent;
    case Phase::Booting:
      return EventKind::NodeBooting;
    case Phase::Reachable:
      return EventKind::NodeReachable;
    case Phase::Enrolled:
      return EventKind::NodeEnrolled;
    case Phase::Speaking:
      return EventKind::NodeOnline;
    case Phase::Lost:
      return EventKind::NodeLost;
    case Phase::Refused:
      return EventKind::NodeRefused;
    case Phase::Unknown:
      break;
  }
  return EventKind::NodeUnknown;
}

/// Events of this run that bars and critical path are made from: 64 nodes, 16 rooms, 8 each.
constexpr std::size_t kRunEventsMax = 8'192;

}  // namespace

RunState::RunState(Config config, Request request, Record record, Now now)
    : config_(in_order(std::move(config), record)),
      request_(std::move(request)),
      record_(std::move(record)),
      fleet_(make_fleet(config_, now.tick)),
      began_(now),
      now_(now) {}

void RunState::set_environment(Ground environment) {
  environment_ = std::move(environment);
  ++revision_;
}

Situation RunState::situation() const {
  return {.config = config_, .request = request_, .record = record_, .fleet = fleet_, .now = now_};
}

void RunState::save(std::vector<Entry> entries) {
  ++revision_;
  for (const Entry& entry : entries) record_.apply(entry);
  emit(Save{std::move(entries)});
}

void RunState::log_event(const NodeId& node, const std::string& room, EventKind kind,
                         const std::string& words, Duration took) {
  LedgerEvent event{
      .at = now_.utc, .node = node, .room = room, .kind = kind, .words = words, .took = took};
  if (may_write()) emit(Tell{event});
  // Bars are of a run that ends, and as long as things took: clocks jump.
  if (events_.size() >= kRunEventsMax || request_.aim == Aim::Watch) return;
  event.at = began_.utc + (now_.tick - began_.tick);
  events_.push_back(std::move(event));
}

void RunState::transition(NodeState& node, Happening happening) {
  const Phase before = node.phase;
  happen(node, happening, now_.tick);
  if (node.phase != before) {
    invalidate_health();
    log_event(
        node.name, "", event_for_phase(node.phase),
        node.phase == Phase::Refused && node.refused ? one_line(*node.refused) : node.phase_words);
    const bool dials = node.phase == Phase::Enrolled && node.machine;
    if (dials && uses_relay() && listening()) emit(Bridge{*node.machine});
  }
}

void RunState::refuse(NodeState& node, Error error) {
  node.refused = std::move(error);
  transition(node, Happening::Refusal);
}

}  // namespace skep::coordinator
