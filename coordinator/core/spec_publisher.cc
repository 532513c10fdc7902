#include "coordinator/core/spec_publisher.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/time.h"
#include "coordinator/policy/pause.h"
#include "coordinator/policy/permit.h"
#include "coordinator/policy/plan.h"
#include "coordinator/policy/plan_recover.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {
namespace {

/// A goal is sent again until a report or a sample names it.
constexpr Duration kResendInterval{2'000};
/// One that its agent refused so often that a person was told goes out again at this pace.
constexpr Duration kRefusedResendInterval{30'000};
/// A node that has still to climb and of which nothing new came for so long is asked for all its
/// rooms: a router drops silently at its high-water mark.
constexpr Duration kIdleResendInterval{5'000};
/// The highest position on record costs a synced write: at most so often while rows are written.
constexpr Duration kHighWaterMarkInterval{10'000};
/// Rounds of planning on one event: each adds an entry to the ledger or ends it.
constexpr int kMaxPlanSteps = 32;

/// The same goal once more: after a Hello, where it was not named yet, and where an agent that has
/// still to climb is quiet: it answers with all its rooms, whatever got lost before.
bool needs_resend(const NodeState& node, Tick now) {
  if (!node.sent_at) return true;
  if (node.acked_generation < node.assign.generation) {
    return now - *node.sent_at > (node.refused ? kRefusedResendInterval : kResendInterval);
  }
  if (now - std::max(*node.sent_at, node.last_progress) <= kIdleResendInterval) return false;
  return node.sent->down ? !is_torn_down(node) : verified_stage(node, true) != protocol::Stage::Serving;
}

}  // namespace

void SpecPublisher::publish() {
  if (!run_.listening() || !may_publish()) return;
  record_decisions();
  send_specs();
}

/// Who watches keeps what stands; a climb or a `down` that was broken off is for a person to go on
/// with.
bool SpecPublisher::may_publish() const {
  if (run_.request().kind == OperationKind::Watch) {
    const bool bootstrapped =
        is_gate_open(run_.state(), fact::kBootstrapGate) || open_recovery(run_.state()) != nullptr;
    return bootstrapped && !is_down_in_progress(run_.state()) && !is_down_complete(run_.state());
  }
  // Refused before anything of it is written or told, wherever the agents are in the line already.
  const bool starts_teardown = run_.request().kind == OperationKind::Down && !is_down_in_progress(run_.state());
  if (starts_teardown && !paused_node_names(run_.policy_input()).empty()) return false;
  return run_.may_write();
}

void SpecPublisher::record_decisions() {
  for (int step = 0; step < kMaxPlanSteps; ++step) {
    const PolicyInput input = run_.policy_input();
    const bool tearing_down = is_tearing_down(input);
    if (run_.request().kind == OperationKind::Down && !tearing_down) break;
    auto planned = run_.request().kind == OperationKind::Pause ? plan_pause(input)
                   : tearing_down                      ? plan_down(input, run_.started_at().tick)
                                                    : next_decision(input);
    if (!planned) break;
    run_.save(std::move(planned->entries));
    run_.log_event(planned->node, "", planned->event, planned->message);
    if (tearing_down && run_.request().brings_up() && !is_tearing_down(run_.policy_input())) {
      for (NodeState& node : run_.fleet().nodes) node.reset_progress();
    }
  }
  if (!high_water_checked_at_ || run_.now().tick - *high_water_checked_at_ >= kHighWaterMarkInterval) {
    high_water_checked_at_ = run_.now().tick;
    if (auto planned = plan_high_water_mark(run_.policy_input())) {
      run_.save(std::move(planned->entries));
    }
  }
}

const protocol::NodeSpec& SpecPublisher::common_spec() {
  if (common_revision_ != run_.revision()) {
    inputs_.provider = run_.environment();
    common_ = build_common_spec(run_.policy_input(), inputs_);
    common_revision_ = run_.revision();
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
  const bool teardown_finished = run_.request().kind == OperationKind::Down && !down;
  // Before it is known whose member runs, nobody is told to stop.
  if (down && stop_order(run_.policy_input(), run_.started_at().tick).step == StopStep::AwaitReports) return;
  for (NodeState& node : run_.fleet().nodes) {
    if (node.phase != Phase::Online || !node.hello || node.signing || teardown_finished) continue;
    // A seed could go to both.
    if (may_be_cloned(node, run_.now().tick)) continue;
    if (node.refused && node.sent && node.acked_generation >= node.assign.generation) {
      node.refused.reset();
      run_.log_event(node.name, "", EventKind::NodeOnline, "its agent takes its goal after all");
    }
    const bool named =
        std::ranges::find(run_.request().pause, node.name) != run_.request().pause.end();
    if (run_.request().kind == OperationKind::Pause && !named) continue;
    if (!run_.state().has(fact::kCertificate.of(node.name)) &&
        !node.hello->certificate_request.empty()) {
      continue;
    }
    const auto desired = [&] {
      return down ? coordinator::build_teardown_spec(run_.policy_input(), common_spec(), node, run_.started_at().tick)
                  : build_spec(run_.policy_input(), common_spec(), node);
    };
    const bool permit_differs =
        node.sent && node.assign.permit != permit_for(run_.state(), node.name);
    if (!node.sent || permit_differs || !is_equivalent_spec(*node.sent, desired())) {
      due.push_back({&node, desired()});
    } else if (needs_resend(node, run_.now().tick)) {
      // Who has named this goal has looked for it, or does.
      node.assign.reconcile_now = node.assign.reconcile_now && node.acked_generation < node.assign.generation;
      node.sent_at = run_.now().tick;
      run_.emit(Send{node.name, node.assign});
    }
  }
  if (due.empty()) return;
  // One number for all that go out now: it is written before any of them is sent.
  Generation generation = run_.state().get(fact::kGeneration);
  for (const PendingSpec& pending : due) generation = std::max(generation, pending.node->hello->persistent_state.generation);
  run_.save(Put{{{fact::kGeneration, ++generation}}});
  for (PendingSpec& pending : due) {
    pending.node->assign.generation = generation;
    send_spec(*pending.node, std::move(pending.spec));
  }
}

void SpecPublisher::send_spec(NodeState& node, protocol::NodeSpec spec) {
  if (!node.sent) {
    node.first_generation = node.assign.generation;
    node.first_sent_at = run_.now().tick;
    node.last_ready_at = run_.now().tick;
  }
  if (spec.down && node.teardown_generation == 0) node.teardown_generation = node.assign.generation;
  node.assign.reconcile_now = !node.sent;
  node.assign.term = run_.state().get(fact::kTerm);
  node.assign.instance = run_.state().get(fact::kInstanceId);
  node.assign.spec = spec;
  node.assign.permit = permit_for(run_.state(), node.name);
  node.sent = std::move(spec);
  node.refusals = 0;
  node.sent_at = run_.now().tick;
  node.generation_sent_at = run_.now().tick;
  node.last_progress = run_.now().tick;
  run_.emit(Send{node.name, node.assign});
}

}  // namespace skep::coordinator
