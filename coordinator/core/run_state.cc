#include "coordinator/core/run_state.h"

#include <algorithm>
#include <cstddef>

#include "common/explanation.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/policy/bringup/node_number.h"
#include "coordinator/policy/security/security_settings.h"
#include "coordinator/policy/standby/revision.h"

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

/// Every run finds each node this way, even if nothing has happened to it.
bool is_part_of_connecting(EventKind kind) {
  return kind == EventKind::NodeEnrolled || kind == EventKind::AgentConnected ||
         kind == EventKind::StageReached;
}

/// Events kept for the timeline and the critical path: 64 nodes x 16 reconcilers x 8 events.
constexpr std::size_t kMaxRunEvents = 8'192;

Config ordered_roster(const Config& parsed, const ClusterState& state) {
  return sort_by_node_number(resolve_roster(parsed, state.facts), state);
}

bool forgets_machine(const std::vector<Entry>& entries, const NodeId& machine) {
  return std::ranges::any_of(entries, [&](const Entry& entry) {
    const auto* put = std::get_if<Put>(&entry);
    const FactUpdate* key = put == nullptr ? nullptr : put->facts.find(fact::kAgentKey.of(machine));
    return key != nullptr && !key->value;
  });
}

}  // namespace

RunState::RunState(Config config, Request request, ClusterState state, Now now, Keyring keyring)
    : parsed_config_(std::move(config)),
      config_(ordered_roster(parsed_config_, state)),
      request_(std::move(request)),
      state_(std::move(state)),
      fleet_(make_fleet(config_, now.tick)),
      started_at_(now),
      now_(now),
      keyring_(std::move(keyring)) {
  parsed_config_.security = config_.security = effective_security(config_.security, state_.facts);
  update_server_roles();
}

void RunState::set_environment(ProviderEnvironment environment) {
  environment_ = std::move(environment);
  ++change_count_;
}

PolicyInput RunState::policy_input() const {
  return {.config = config_, .request = request_, .state = state_, .fleet = fleet_, .now = now_};
}

void RunState::request_material(Action effect) {
  ++awaited_material_;
  emit(std::move(effect));
}

void RunState::on_material_stored(const MaterialStored& event) {
  --awaited_material_;
  ++change_count_;
  keyring_.entries[event.id] = event.material;
  invalidate_health();
}

/// Counting never stops, or a standby that was left running would take its old copy for current.
bool RunState::counts_revisions() const {
  return config_.watch.standby || state_.has(fact::kRevision);
}

void RunState::raise_revision(std::uint64_t seen) {
  if (counts_revisions())
    save(Put{{{fact::kRevision, std::max(seen, state_.get(fact::kRevision))}}});
}

void RunState::save(std::vector<Entry> entries) {
  ++change_count_;
  const std::vector<CredentialVersion> before = required_material(state_.facts);
  for (const Entry& entry : entries) state_.apply(entry);
  if (counts_revisions() && has_lasting_change(entries))
    state_.apply(entries.emplace_back(Put{{{fact::kRevision, state_.get(fact::kRevision) + 1}}}));
  update_server_roles();
  const std::vector<CredentialVersion> after = required_material(state_.facts);
  for (const CredentialVersion id : after) {
    if (std::ranges::count(before, id) == 0) request_material(CreateMaterial{id});
  }
  if (may_write()) emit(Save{std::move(entries)});
  for (const CredentialVersion id : before) {
    if (std::ranges::count(after, id) > 0) continue;
    keyring_.entries.erase(id);
    emit(DeleteMaterial{id});
  }
}

void RunState::save_and_update_roster(std::vector<Entry> entries) {
  std::vector<NodeId> removed;
  for (const NodeState& node : fleet_.nodes) {
    if (forgets_machine(entries, node.name)) removed.push_back(node.name);
  }
  save(std::move(entries));
  Config roster = ordered_roster(parsed_config_, state_);
  if (removed.empty() && roster.nodes.size() == config_.nodes.size()) return;

  config_ = std::move(roster);
  Fleet previous = std::exchange(fleet_, make_fleet(config_, now_.tick));
  fleet_.kept = std::move(previous.kept);
  for (NodeState& node : fleet_.nodes) {
    NodeState* known = previous.find(node.name);
    if (known == nullptr || std::ranges::count(removed, node.name) > 0) continue;
    known->server = node.server;
    node = std::move(*known);
  }
  update_server_roles();
  ++roster_revision_;
  for (const NodeId& machine : removed) {
    emit(ForgetMachine{machine});
    removed_.push_back(machine);
  }
}

/// Until the ledger names the servers, the choice of make_fleet() applies.
void RunState::update_server_roles() {
  const auto is_server = [&](const NodeState& node) {
    return state_.has(fact::kServer.of(node.name));
  };
  if (std::ranges::none_of(fleet_.nodes, is_server)) return;
  for (NodeState& node : fleet_.nodes) node.server = is_server(node);
}

void RunState::log_event(const NodeId& node, const std::string& reconciler, EventKind kind,
                         const std::string& message, Duration duration) {
  LedgerEvent event{.at = now_.utc,
                    .node = node,
                    .reconciler = reconciler,
                    .kind = kind,
                    .message = message,
                    .duration = duration};
  if (!is_part_of_connecting(kind)) eventful_nodes_.insert(node);
  if (may_write() && eventful_nodes_.contains(node)) emit(LogEvent{event});
  // Monitoring has no timeline. Other runs use the monotonic clock, as the wall clock may jump.
  if (events_.size() >= kMaxRunEvents || request_.kind() == RunKind::Watch) return;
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
