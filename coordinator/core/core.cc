#include "coordinator/core/core.h"

#include <utility>

#include "common/time.h"
#include "coordinator/model/critical_path.h"
#include "coordinator/policy/plan.h"
#include "coordinator/policy/view_of.h"
#include "coordinator/policy/why.h"

namespace skep::coordinator {
namespace {

/// What time alone changes of plans, goals and ends has limits of many seconds: it is weighed so
/// often.  Calls that are due are looked for at every turn.
constexpr Duration kWeighEvery{1'000};
/// Verdicts are made anew so often, and at once when a member or a node turns: durations here are
/// of seconds, and a fleet is large.
constexpr Duration kJudgeEvery{1'000};

}  // namespace

Core::Core(Config config, Request request, Record record, Keys keys, std::string agent_version,
           Now now)
    : run_(std::move(config), std::move(request), std::move(record), now),
      machines_(run_, std::move(keys.coordinator_key)),
      sessions_(run_, watch_, std::move(agent_version)),
      publisher_(run_, {.ca_certificate = std::move(keys.ca_certificate),
                        .gossip_key = std::move(keys.gossip_key),
                        .root_password = std::move(keys.root_password)}),
      completion_(run_) {}

std::vector<Act> Core::on(std::span<const Event> events, Now now) {
  run_.set_now(now);
  if (finished()) return {};
  bool changed = false;
  for (const Event& event : events) {
    if (!finished() && dispatch(event)) changed = true;
  }
  if (!finished() && sessions_.detect_silent_agents()) changed = true;
  // Evaluation is expensive. Without new input, it only has to notice timeouts.
  if (changed || !evaluated_at_ || now.tick - *evaluated_at_ >= kWeighEvery) evaluate();
  if (!finished()) machines_.start_due_calls();
  return run_.take_effects();
}

bool Core::dispatch(const Event& event) {
  struct Handler {
    Core& core;
    MachineManager& machines;
    void operator()(const Started&) const { core.finish_on_error(machines.on_started()); }
    void operator()(const Prepared& e) const { core.finish_on_error(machines.on_prepared(e)); }
    void operator()(const Listening& e) const { core.finish_on_error(machines.on_listening(e)); }
    void operator()(const Described& e) const { core.finish_on_error(machines.on_described(e)); }
    void operator()(const Ordered& e) const { machines.on_ordered(e); }
    void operator()(const Reached& e) const { machines.on_reached(e); }
    void operator()(const Installed& e) const { machines.on_installed(e); }
    void operator()(const Signed& e) const { core.sessions_.on_signed(e); }
    void operator()(const Heard&) const {}
    void operator()(const Tock&) const {}
    void operator()(const Stopped&) const {
      core.interrupted_ = true;
      core.finish_on_error(
          Error{Code::Unavailable,
                "interrupted; everything begun is in the ledger, the same command resumes",
                Reason::Interrupted});
    }
  };
  if (std::holds_alternative<Tock>(event)) return false;
  if (const auto* message = std::get_if<Heard>(&event)) return sessions_.on_message(*message);
  std::visit(Handler{*this, machines_}, event);
  return true;
}

void Core::evaluate() {
  const Tick now = run_.now().tick;
  evaluated_at_ = now;
  if (run_.take_health_invalid() || now - health_evaluated_at_ >= kJudgeEvery) {
    health_evaluated_at_ = now;
    sessions_.sign_due_certificates();
    evaluate_health();
  }
  if (!finished()) publisher_.publish();
  log_stage_changes();
  if (finished()) return;
  if (auto outcome = completion_.check()) finish(std::move(*outcome));
}

void Core::evaluate_health() {
  for (const Condition& critical : watch_.look(run_.situation())) {
    if (run_.request().aim != Aim::Watch) continue;
    if (critical.stays)
      run_.save(Put{{{fact::kLatchedCondition.of(to_string(critical.reason)), critical.words}}});
    run_.log_event(critical.node, "", EventKind::HealthCritical, critical.words);
  }
}

void Core::log_stage_changes() {
  if (!run_.may_write()) return;
  for (const NodeState& node : run_.fleet().nodes) {
    const protocol::Stage stage = shown_stage(run_.situation(), node);
    const auto [place, fresh] = stages_.try_emplace(node.name, stage);
    if (!fresh && place->second == stage) continue;
    place->second = stage;
    // Who watches finds things as they were.
    if (fresh && (stage == protocol::Stage::Ordered || run_.request().aim == Aim::Watch)) continue;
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
    if (node.phase != Phase::Speaking || !node.heard) continue;
    const auto seen = run_.now().utc - (run_.now().tick - *node.heard);
    put.facts.set(fact::kLastSeen.of(node.name), seen);
    put.facts.set(fact::kLastStage.of(node.name), shown_stage(run_.situation(), node));
  }
  // A person has acted; what differs still is found again.
  if ((run_.request().climbs() || run_.request().aim == Aim::Down) && succeeded) {
    for (const Reason reason : kLatchedReasons) {
      const auto key = fact::kLatchedCondition.of(to_string(reason));
      if (run_.record().has(key)) put.facts.unset(key);
    }
  }
  // What a whole bring-up took tells the next one how long it has to go.
  if (run_.request().aim == Aim::Up && succeeded && changes() > 0) {
    const Utc ends = run_.began().utc + (run_.now().tick - run_.began().tick);
    for (const auto& [what, took] : durations(spans(run_.events(), run_.began().utc, ends))) {
      put.facts.set(fact::kStepDuration.of(what), took);
    }
  }
  if (!run_.listening() && put.facts.empty()) return;
  if (auto planned = plan_position(run_.situation())) {
    run_.save(std::move(planned->entries));
  }
  if (!put.facts.empty()) run_.save(std::move(put));
}

std::uint32_t Core::changes() const {
  std::uint32_t all = machines_.changes();
  for (const NodeState& node : run_.fleet().nodes) {
    for (const auto& [name, room] : node.rooms) all += room.changes;
  }
  return all;
}

View Core::view(Now now) const {
  Situation seen = run_.situation();
  seen.now = now;
  View view = view_of(seen, run_.events(), run_.began());
  view.verdict = watch_.of_cluster(run_.fleet(), now.tick);
  for (NodeView& node : view.nodes) {
    node.verdict = watch_.of(*run_.fleet().find(node.name), now.tick);
    explain_verdict(node);
  }
  view.changes = changes();
  if (outcome_) {
    view.failed = outcome_->error;
    view.failed_node = outcome_->node.value;
    view.lose_after = outcome_->lose_after;
  }
  view.interrupted = interrupted_;
  view.recovers = completion_.recovery_started();
  return view;
}

}  // namespace skep::coordinator
