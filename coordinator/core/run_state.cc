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
    case Phase::Online:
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

/// Events kept for the timeline and the critical path: 64 nodes x 16 reconcilers x 8 events.
constexpr std::size_t kMaxRunEvents = 8'192;

}  // namespace

RunState::RunState(Config config, Request request, ClusterState state, Now now)
    : config_(sort_by_node_number(std::move(config), state)),
      request_(std::move(request)),
      state_(std::move(state)),
      fleet_(make_fleet(config_, now.tick)),
      started_at_(now),
      now_(now) {}

void RunState::set_environment(ProviderEnvironment environment) {
  environment_ = std::move(environment);
  ++revision_;
}

PolicyInput RunState::policy_input() const {
  return {.config = config_, .request = request_, .state = state_, .fleet = fleet_, .now = now_};
}

void RunState::save(std::vector<Entry> entries) {
  ++revision_;
  for (const Entry& entry : entries) state_.apply(entry);
  emit(Save{std::move(entries)});
}

void RunState::log_event(const NodeId& node, const std::string& reconciler, EventKind kind,
                         const std::string& message, Duration duration) {
  LedgerEvent event{.at = now_.utc,
                    .node = node,
                    .reconciler = reconciler,
                    .kind = kind,
                    .message = message,
                    .duration = duration};
  if (may_write()) emit(LogEvent{event});
  // Monitoring has no timeline. Other runs use the monotonic clock, as the wall clock may jump.
  if (events_.size() >= kMaxRunEvents || request_.kind == RunKind::Watch) return;
  event.at = started_at_.utc + (now_.tick - started_at_.tick);
  events_.push_back(std::move(event));
}

void RunState::transition(NodeState& node, PhaseEvent trigger) {
  const Phase before = node.phase;
  advance_phase(node, trigger, now_.tick);
  if (node.phase != before) {
    invalidate_health();
    log_event(node.name, "", event_for_phase(node.phase),
              node.phase == Phase::Refused && node.refused ? one_line(*node.refused)
                                                           : node.phase_message);
    const bool awaiting_agent = node.phase == Phase::Enrolled && node.machine;
    if (awaiting_agent && uses_relay() && listening()) emit(OpenRelay{*node.machine});
  }
}

void RunState::refuse(NodeState& node, Error error) {
  node.refused = std::move(error);
  transition(node, PhaseEvent::Refusal);
}

}  // namespace skep::coordinator
