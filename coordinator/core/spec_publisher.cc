#include "coordinator/core/spec_publisher.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/time.h"
#include "coordinator/core/signing.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/plan.h"
#include "coordinator/policy/recovery/lost_state.h"
#include "coordinator/policy/recovery/rebuild.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/recovery/restore.h"
#include "coordinator/policy/security/revocation.h"
#include "coordinator/policy/security/rotation.h"
#include "coordinator/policy/standby/takeover.h"

namespace skep::coordinator {
namespace {

/// A spec is resent until a report or a health sample acknowledges its generation.
constexpr Duration kResendInterval{2'000};
/// The slower interval that applies once the agent's refusal has been reported.
constexpr Duration kRefusedResendInterval{30'000};
/// The interval for an unfinished node that reports nothing new. ZeroMQ drops messages silently
/// when its queue is full.
constexpr Duration kIdleResendInterval{5'000};
/// Recording the high-water mark costs an fsync, so it is not done on every commit.
constexpr Duration kHighWaterMarkInterval{10'000};
/// The maximum number of decisions in one evaluation.
constexpr int kMaxPlanSteps = 32;

/// Returns true after a Hello, while the spec is unacknowledged, or if an unfinished node is idle.
/// The agent responds with reports from all reconcilers, which replaces any that were lost.
bool needs_resend(const ClusterState& state, const NodeState& node, Tick now) {
  if (!node.spec.sent_at) return true;
  const bool lacks_revision = node.health && node.health->ledger.term != 0 &&
                              node.health->ledger.revision < node.spec.assign.revision;
  if (node.spec.acked_generation < node.spec.assign.generation || lacks_revision) {
    return now - *node.spec.sent_at > (node.refused ? kRefusedResendInterval : kResendInterval);
  }
  if (now - std::max(*node.spec.sent_at, node.last_progress) <= kIdleResendInterval) return false;
  if (is_rotating(state) || has_exposed_tokens(state)) return true;
  return node.spec.sent->down ? !is_torn_down(node)
                              : verified_stage(node, true) != protocol::Stage::Serving;
}

/// Returns whether `assign` has changed. Its generation stays, so the node's reports stay valid.
bool update_revision(const ClusterState& state, protocol::Assign& assign) {
  assign.takeover_from = state.find(fact::kTakeoverFrom);
  const std::uint64_t revision = state.get(fact::kRevision);
  return std::exchange(assign.revision, revision) != revision;
}

/// Returns whether the cluster is bootstrapped or being recovered, and `skep down` has not run.
bool is_started(const ClusterState& state) {
  const bool bootstrapped =
      is_gate_open(state, fact::kBootstrapGate) || open_recovery(state) != nullptr;
  return bootstrapped && !is_down_in_progress(state) && !is_down_complete(state);
}

}  // namespace

void SpecPublisher::publish() {
  if (!run_.listening() || !may_publish()) return;
  if (run_.state().has(fact::kTakeoverFrom)) return take_over();
  if (run_.request().kind() != RunKind::Record) record_decisions();
  renew_due_authorities(run_);
  if (!run_.awaits_material()) send_specs();
}

/// A node that accepts the new term is lost to the service, so none is asked until most can be.
void SpecPublisher::take_over() {
  if (auto decision = confirm_takeover(run_.policy_input())) {
    run_.save(std::move(decision->entries));
    run_.log_event({}, "", decision->event, decision->message);
  }
  if (can_win_majority(run_.policy_input()) && !run_.awaits_material()) send_specs();
}

/// Monitoring maintains a bootstrapped cluster. It leaves an interrupted bring-up or teardown to
/// the operator.
bool SpecPublisher::may_publish() const {
  if (run_.request().maintains()) {
    // A restore needs no bootstrapped cluster, but only a command may start a stopped one for it.
    if (unfinished_restore(run_.state()) != nullptr) {
      return !run_.state().has(fact::kDown) ||
             (is_down_complete(run_.state()) && run_.request().kind() == RunKind::Operate);
    }
    return is_started(run_.state());
  }
  // Agents must learn at once whose rows to protect, and which server to follow. Resuming an
  // operation tells them as well.
  if (const auto* record = std::get_if<RecordRequest>(&run_.request())) {
    return (!record->data_check.empty() || record->live_import) && is_started(run_.state()) &&
           current_node_operation(run_.state()) == nullptr;
  }
  // This teardown will be refused, so nothing of it may be recorded or sent.
  const bool starts_teardown =
      run_.request().kind() == RunKind::Down && !is_down_in_progress(run_.state());
  if (starts_teardown && !paused_node_names(run_.policy_input()).empty()) return false;
  if (is_rebuild_pending(run_.policy_input()) && find_rebuild_obstacle(run_.policy_input()))
    return false;
  return run_.may_write();
}

void SpecPublisher::record_decisions() {
  for (int step = 0; step < kMaxPlanSteps; ++step) {
    const PolicyInput input = run_.policy_input();
    const bool tearing_down = is_tearing_down(input);
    if (run_.request().kind() == RunKind::Down && !tearing_down) break;
    auto decision = run_.request().kind() == RunKind::Pause ? plan_pause(input)
                    : tearing_down ? plan_down(input, run_.started_at().tick)
                                   : next_decision(input);
    if (!decision) break;
    run_.save(std::move(decision->entries));
    run_.log_event(decision->node, "", decision->event, decision->message);
    if (tearing_down && run_.request().brings_up() && !is_tearing_down(run_.policy_input())) {
      for (NodeState& node : run_.fleet().nodes) node.reset_progress();
    }
  }
  if (!high_water_checked_at_ ||
      run_.now().tick - *high_water_checked_at_ >= kHighWaterMarkInterval) {
    high_water_checked_at_ = run_.now().tick;
    if (auto decision = plan_high_water_mark(run_.policy_input())) {
      run_.save(std::move(decision->entries));
    }
  }
}

const CommonSpec& SpecPublisher::common_spec() {
  if (common_built_at_ != run_.change_count()) {
    common_ = build_common_spec(run_.policy_input(),
                                {.provider = run_.environment(), .keyring = run_.keyring()});
    common_built_at_ = run_.change_count();
  }
  return common_;
}

void SpecPublisher::send_specs() {
  struct PendingSpec {
    NodeState* node;
    protocol::NodeSpec spec;
  };
  std::vector<PendingSpec> due;
  const bool down = is_tearing_down(run_.policy_input());
  const bool teardown_finished = run_.request().kind() == RunKind::Down && !down;
  // The stop order depends on which members are running, so wait for their reports.
  if (down &&
      stop_order(run_.policy_input(), run_.started_at().tick).step == StopStep::AwaitReports)
    return;
  for (NodeState& node : run_.fleet().nodes) {
    if (node.phase != Phase::Online || !node.hello || teardown_finished) continue;
    // A bootstrap order could reach both machines.
    if (may_be_cloned(node, run_.now().tick)) continue;
    if (node.refused && node.spec.sent &&
        node.spec.acked_generation >= node.spec.assign.generation) {
      node.refused.reset();
      run_.log_event(node.name, "", EventKind::NodeOnline, "the agent has now accepted its spec");
    }
    const bool named = std::ranges::find(run_.request().options<PauseRequest>().nodes, node.name) !=
                       run_.request().options<PauseRequest>().nodes.end();
    if (run_.request().kind() == RunKind::Pause && !named) continue;
    if (sign_due_certificates(run_, node)) continue;
    const auto desired = [&] {
      return down ? coordinator::build_teardown_spec(run_.policy_input(), common_spec(), node,
                                                     run_.started_at().tick)
                  : build_spec(run_.policy_input(), common_spec(), node);
    };
    const bool permit_differs =
        node.spec.sent && node.spec.assign.permit != permit_for(run_.state(), node.name);
    const bool confirms_term = may_relearn_term(run_.policy_input(), node);
    if (confirms_term && !node.spec.assign.confirms_term) node.spec.sent_at.reset();
    node.spec.assign.confirms_term = confirms_term;
    if (update_revision(run_.state(), node.spec.assign)) node.spec.sent_at.reset();
    if (!node.spec.sent || permit_differs || !is_equivalent_spec(*node.spec.sent, desired())) {
      due.push_back({&node, desired()});
    } else if (needs_resend(run_.state(), node, run_.now().tick)) {
      // An agent that acknowledged this spec has already started its probes.
      node.spec.assign.reconcile_now = node.spec.assign.reconcile_now &&
                                       node.spec.acked_generation < node.spec.assign.generation;
      node.spec.sent_at = run_.now().tick;
      run_.emit(Send{node.name, node.spec.assign});
    }
  }
  if (due.empty()) return;
  // All specs of this batch share one generation, which is recorded before any is sent.
  Generation generation = run_.state().get(fact::kGeneration);
  for (const PendingSpec& pending : due)
    generation = std::max(generation, pending.node->hello->persistent_state.generation);
  run_.save(Put{{{fact::kGeneration, ++generation}}});
  for (PendingSpec& pending : due) {
    pending.node->spec.assign.generation = generation;
    send_spec(*pending.node, std::move(pending.spec));
  }
}

void SpecPublisher::send_spec(NodeState& node, protocol::NodeSpec spec) {
  if (!node.spec.sent) {
    node.spec.first_generation = node.spec.assign.generation;
    node.spec.first_sent_at = run_.now().tick;
    node.last_ready_at = run_.now().tick;
  }
  if (spec.down && node.spec.teardown_generation == 0)
    node.spec.teardown_generation = node.spec.assign.generation;
  if (!spec.down) node.spec.teardown_generation = 0;
  node.spec.assign.reconcile_now = !node.spec.sent;
  node.spec.assign.term = run_.state().get(fact::kTerm);
  update_revision(run_.state(), node.spec.assign);
  node.spec.assign.instance = run_.state().get(fact::kInstanceId);
  node.spec.assign.spec = spec;
  node.spec.assign.permit = permit_for(run_.state(), node.name);
  node.spec.sent = std::move(spec);
  node.spec.refusals = 0;
  node.spec.sent_at = run_.now().tick;
  node.spec.generation_sent_at = run_.now().tick;
  node.last_progress = run_.now().tick;
  run_.emit(Send{node.name, node.spec.assign});
}

}  // namespace skep::coordinator
