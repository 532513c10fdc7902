#include "coordinator/core/core.h"

#include <utility>

#include "common/reasons/policy.h"
#include "common/time.h"
#include "coordinator/core/image_delivery.h"
#include "coordinator/core/signing.h"
#include "coordinator/health/backups.h"
#include "coordinator/health/data_check.h"
#include "coordinator/health/database.h"
#include "coordinator/health/expiry.h"
#include "coordinator/health/live_import.h"
#include "coordinator/health/site.h"
#include "coordinator/model/view/critical_path.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/policy/explain/view_builder.h"
#include "coordinator/policy/explain/why.h"
#include "coordinator/policy/plan.h"
#include "coordinator/policy/recovery/corruption.h"
#include "coordinator/policy/recovery/data_differences.h"
#include "coordinator/policy/spec/live_import.h"
#include "coordinator/policy/spec/server_settings.h"
#include "coordinator/policy/spec/site_spec.h"
#include "coordinator/policy/standby/takeover.h"

namespace skep::coordinator {
namespace {

/// How often policy is evaluated without new input. All its timeouts are many seconds long.
constexpr Duration kEvaluationInterval{1'000};
/// How often health is evaluated, unless the state of a node or member changes earlier.
constexpr Duration kHealthInterval{1'000};

void record_request(RunState& run, const RecordRequest& record) {
  if (record.promote_to != 0)
    return run.save(Put{promotion_facts(run.state().facts, record.promote_to)});
  if (!record.uninstalled.empty()) return run.save(record_uninstall(run.policy_input()));
  if (record.live_import) return run.save(Put{record_import(*record.live_import)});
  if (record.data_check.empty()) run.save(Put{record_acknowledgement(run.state())});
}

std::string describe_incident(const Incident& incident) {
  return "writes were unavailable for " + whole_seconds(incident.unavailable) + " from " +
         format_rfc3339(incident.start) + ": " +
         (incident.cause.empty() ? "the cause is unknown" : incident.cause);
}

void drop_unsafe_settings(RunState& run) {
  auto decision = drop_unsafe_options(run.policy_input());
  if (!decision) return;
  run.save(std::move(decision->entries));
  run.log_event({}, "", decision->event, decision->message);
}

/// A read-only run does this too, in memory. A standby records nothing until it has been accepted.
void follow_leadership(RunState& run) {
  if (run.state().has(fact::kTakeoverFrom)) return;
  auto decision = learn_leadership(run.policy_input());
  if (!decision) return;
  run.save(std::move(decision->entries));
  run.log_event({}, "", decision->event, decision->message);
}

}  // namespace

Core::Core(Config config, Request request, ClusterState state, Keyring keyring,
           std::string agent_version, Now now)
    : run_(std::move(config), std::move(request), std::move(state), now, std::move(keyring)),
      monitor_(run_.state().facts, now),
      machines_(run_),
      sessions_(run_, monitor_, std::move(agent_version)),
      publisher_(run_),
      operations_(run_),
      completion_(run_) {}

std::vector<Action> Core::handle(std::span<const Event> events, Now now) {
  run_.set_now(now);
  if (finished()) return {};
  bool changed = false;
  for (const Event& event : events) {
    if (!finished() && dispatch(event)) changed = true;
  }
  if (!finished() && sessions_.detect_silent_agents()) changed = true;
  // Evaluation is expensive. Without new input, it only has to notice timeouts.
  if (changed || !evaluated_at_ || now.tick - *evaluated_at_ >= kEvaluationInterval) evaluate();
  if (!finished()) {
    machines_.start_due_calls(operations_.effect());
    replacer_.start_due_calls(operations_.effect());
  }
  return run_.take_effects();
}

bool Core::dispatch(const Event& event) {
  struct Handler {
    Core& core;
    MachineManager& machines;
    void operator()(const Started&) const {
      core.finish_on_error(check_promoted(core.run_.policy_input()));
      if (core.finished()) return;
      // The configuration is part of the state too, and this run may apply a new one.
      if (core.run_.request().brings_up()) core.run_.raise_revision();
      if (core.run_.may_write()) drop_unsafe_settings(core.run_);
      if (const auto* command = std::get_if<CommandRequest>(&core.run_.request())) {
        core.finish_on_error(core.operations_.accept(*command));
        if (!core.finished()) core.finish({});
        return;
      }
      if (const auto* record = std::get_if<RecordRequest>(&core.run_.request()))
        record_request(core.run_, *record);
      core.finish_on_error(core.operations_.check_request());
      if (!core.finished()) core.finish_on_error(machines.on_started());
    }
    void operator()(const EnvironmentPrepared& e) const {
      core.finish_on_error(machines.on_prepared(e));
    }
    void operator()(const Listening& e) const { core.finish_on_error(machines.on_listening(e)); }
    void operator()(const MachinesDescribed& e) const {
      core.finish_on_error(machines.on_described(e));
    }
    void operator()(const MachineOrdered& e) const { machines.on_ordered(e); }
    void operator()(const MachineDestroyed& e) const {
      machines.on_destroyed(e);
      core.replacer_.on_destroyed(e);
    }
    void operator()(const MachinePoweredOff& e) const { core.replacer_.on_powered_off(e); }
    void operator()(const MachineApproved& e) const { core.replacer_.on_approved(e); }
    void operator()(const SshChecked& e) const { machines.on_ssh_checked(e); }
    void operator()(const AgentInstalled& e) const { machines.on_installed(e); }
    void operator()(const ImagesDelivered& e) const { on_images_delivered(core.run_, e); }
    void operator()(const CertificatesSigned& e) const { on_certificates_signed(core.run_, e); }
    void operator()(const MaterialStored& e) const { core.run_.on_material_stored(e); }
    void operator()(const CommandsObserved& e) const {
      core.operations_.on_commands_observed(e.reports);
    }
    void operator()(const MessageReceived&) const {}
    void operator()(const TimerTick&) const {}
    void operator()(const Interrupted&) const {
      core.interrupted_ = true;
      core.finish_on_error(Error{
          Code::Unavailable, "interrupted. Progress is saved; run the same command again to resume",
          Reason::Interrupted});
    }
  };
  if (std::holds_alternative<TimerTick>(event)) return false;
  if (const auto* message = std::get_if<MessageReceived>(&event))
    return sessions_.on_message(*message);
  std::visit(Handler{*this, machines_}, event);
  return true;
}

void Core::evaluate() {
  const Tick now = run_.now().tick;
  evaluated_at_ = now;
  follow_leadership(run_);
  if (run_.take_health_invalid() || now - health_evaluated_at_ >= kHealthInterval) {
    health_evaluated_at_ = now;
    evaluate_health();
  }
  if (finished()) return;
  replacer_.evaluate();
  evaluate_corruption();
  if (!operation_error_) {
    if (auto result = operations_.evaluate(); !result) operation_error_ = std::move(result).error();
  }
  for (const NodeId& machine : run_.take_removed()) {
    monitor_.forget(machine);
    stages_.erase(machine);
  }
  evaluate_data_check();
  if (operations_.may_publish()) publisher_.publish();
  start_image_deliveries(run_);
  log_stage_changes();
  // Specs are being held back, so the run cannot be complete.
  if (run_.awaits_material()) return;
  auto outcome = completion_.check(operations_.is_busy(), operation_error_);
  if (outcome && !operation_error_) {
    outcome = accounts_.complete(std::move(*outcome));
    if (!outcome) publisher_.publish();
  }
  if (outcome) finish(std::move(*outcome));
}

void Core::evaluate_corruption() {
  if (!run_.may_write()) return;
  if (FactUpdates updates = record_corruption(run_.policy_input()); !updates.empty())
    run_.save(Put{std::move(updates)});

  const std::vector<NodeId> corrupt = corrupt_members(run_.state());
  const NodeState* member = corrupt.empty() ? nullptr : run_.fleet().find(corrupt.front());
  if (member == nullptr) return;
  // Only the health checks know of members whose accounts or schemas differ.
  const Verdict health = monitor_.cluster_health(run_.fleet(), run_.now().tick);
  const bool are_others_fit = std::ranges::none_of(health.conditions, [&](const auto& condition) {
    return condition.node != member->name && has_trait(condition.reason, Trait::UnfitDonor);
  });
  if (are_others_fit) operations_.on_corrupt_member(*member);
}

void Core::evaluate_data_check() {
  const Request& request = run_.request();
  const bool requested = !request.options<RecordRequest>().data_check.empty();
  if ((!requested && !request.runs_operations()) || !completion_.has_observed()) return;
  if (run_.state().has(fact::kTakeoverFrom)) return;
  if (auto updates = advance_data_check(run_.policy_input())) run_.save(Put{*std::move(updates)});
}

void Core::evaluate_health() {
  for (const Condition& critical : monitor_.evaluate(run_.policy_input(), run_.keyring())) {
    if (!run_.request().maintains()) continue;
    if (critical.latched)
      run_.save(Put{{{fact::kLatchedCondition.of(to_string(critical.reason)), critical.message}}});
    run_.log_event(critical.node, "", EventKind::HealthCritical, critical.message);
  }
  for (const ActiveCondition& cleared : monitor_.take_cleared()) {
    // The conditions of a node that has gone silent are only unknown.
    const NodeState* node = run_.fleet().find(cleared.node);
    if (!run_.request().maintains() || (node != nullptr && node->phase != Phase::Online)) continue;
    run_.log_event(cleared.node, "", EventKind::HealthCleared,
                   "no longer critical: " + cleared.message, cleared.duration);
  }
  if (run_.may_write() && !finished()) {
    FactUpdates checkpoint = monitor_.take_checkpoint(run_.policy_input());
    if (!checkpoint.empty()) run_.save(Put{std::move(checkpoint)});
  }
  if (const NodeState* slow = monitor_.find_slow_member(run_.fleet(), run_.now().tick))
    operations_.on_slow_member(*slow);
  if (const auto stall = monitor_.take_ended_stall(); stall && run_.request().maintains()) {
    const std::string length = whole_seconds(stall->duration);
    run_.log_event({}, "", EventKind::StallEnded, "no commit for " + length + ": " + stall->cause,
                   stall->duration);
  }
  if (const auto incident = monitor_.take_ended_incident(); incident && run_.may_write())
    run_.log_event({}, "", EventKind::IncidentEnded, describe_incident(*incident),
                   incident->length);
}

void Core::log_stage_changes() {
  if (!run_.may_write()) return;
  for (const NodeState& node : run_.fleet().nodes) {
    const protocol::Stage stage = displayed_stage(run_.policy_input(), node);
    const auto [entry, inserted] = stages_.try_emplace(node.name, stage);
    if (!inserted && entry->second == stage) continue;
    entry->second = stage;
    // The initial stage is not a change.
    if (inserted && (stage == protocol::Stage::Ordered || run_.request().maintains())) continue;
    run_.log_event(node.name, "", EventKind::StageReached, std::string(protocol::to_string(stage)));
  }
}

void Core::finish(RunOutcome outcome) {
  record_run_summary(!outcome.error);
  outcome_ = std::move(outcome);
  run_.emit(Finish{});
}

void Core::finish_on_error(Result<void> result) {
  if (!result) finish({.error = std::move(result.error())});
}

void Core::record_run_summary(bool succeeded) {
  if (!run_.may_write()) return;
  Put put;
  for (const NodeState& node : run_.fleet().nodes) {
    if (node.phase != Phase::Online || !node.last_seen) continue;
    const auto last_seen = run_.now().utc - (run_.now().tick - *node.last_seen);
    put.facts.set(fact::kLastSeen.of(node.name), last_seen);
    put.facts.set(fact::kLastStage.of(node.name), displayed_stage(run_.policy_input(), node));
  }
  put.facts.append(monitor_.final_checkpoint(run_.policy_input()));
  // A successful command acknowledges latched conditions. Any that still apply are raised again.
  if ((run_.request().brings_up() || run_.request().kind() == RunKind::Down) && succeeded) {
    for (const auto& [reason, message] : run_.state().facts.all(fact::kLatchedCondition))
      put.facts.unset(fact::kLatchedCondition.of(reason));
  }
  // The next bring-up estimates its remaining time from these durations.
  if (run_.request().kind() == RunKind::Up && succeeded && changes() > 0) {
    const Utc finished_at = run_.started_at().utc + (run_.now().tick - run_.started_at().tick);
    for (const auto& [step, duration] :
         longest_durations(build_spans(run_.events(), run_.started_at().utc, finished_at))) {
      put.facts.set(fact::kStepDuration.of(step), duration);
    }
  }
  if (!run_.listening() && put.facts.empty()) return;
  if (auto decision = plan_high_water_mark(run_.policy_input())) {
    run_.save(std::move(decision->entries));
  }
  if (!put.facts.empty()) run_.save(std::move(put));
}

std::uint32_t Core::changes() const {
  std::uint32_t total = machines_.changes();
  for (const NodeState& node : run_.fleet().nodes) {
    for (const auto& [name, reconciler] : node.reconcilers) total += reconciler.changes;
  }
  return total;
}

View Core::view(Now now) const {
  PolicyInput input = run_.policy_input();
  input.now = now;
  View view = build_view(input, run_.events(), run_.started_at());
  view.verdict = monitor_.cluster_health(run_.fleet(), now.tick);
  for (NodeView& node : view.nodes) {
    const NodeState& state = *run_.fleet().find(node.name);
    node.verdict = monitor_.node_health(state, now.tick);
    node.database = build_database_view(state, node.verdict);
    explain_verdict(node);
    if (is_stalled(view)) node.why.impact = "No member can commit.";
  }
  view.backups = assess_backups(run_.fleet(), run_.config().backup.enabled, now.utc);
  view.live_import = assess_import(input);
  view.site = assess_site(input);
  view.availability = summarize_availability(monitor_.availability(), now.utc);
  view.data_check = build_data_check_view(input);
  view.security = build_security_view(input, run_.keyring());
  operations_.describe(view);
  view.changes = changes();
  accounts_.describe(view);
  if (outcome_) {
    view.error = outcome_->error;
    view.failed_node = outcome_->node.value;
    view.lose_after = outcome_->lose_after;
  }
  view.interrupted = interrupted_;
  view.recovering = completion_.recovery_started();
  return view;
}

}  // namespace skep::coordinator
