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
constexpr Duration kResendAfter{2'000};
/// One that its agent refused so often that a person was told goes out again at this pace.
constexpr Duration kAskRefused{30'000};
/// A node that has still to climb and of which nothing new came for so long is asked for all its
/// rooms: a router drops silently at its high-water mark.
constexpr Duration kAskAgain{5'000};
/// The highest position on record costs a synced write: at most so often while rows are written.
constexpr Duration kPositionEvery{10'000};
/// Rounds of planning on one event: each adds an entry to the ledger or ends it.
constexpr int kPlanRounds = 32;

/// The same goal once more: after a Hello, where it was not named yet, and where an agent that has
/// still to climb is quiet: it answers with all its rooms, whatever got lost before.
bool goes_out_again(const NodeState& node, Tick now) {
  if (!node.sent_at) return true;
  if (node.heard_goal < node.assign.goal) {
    return now - *node.sent_at > (node.refused ? kAskRefused : kResendAfter);
  }
  if (now - std::max(*node.sent_at, node.moved) <= kAskAgain) return false;
  return node.sent->down ? !layers_off(node) : stage_of(node, true) != protocol::Stage::Serving;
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
  if (run_.request().aim == Aim::Watch) {
    const bool stands =
        opened(run_.record(), fact::kBootstrapGate) || recovery(run_.record()) != nullptr;
    return stands && !down_begun(run_.record()) && !down_done(run_.record());
  }
  // Refused before anything of it is written or told, wherever the agents are in the line already.
  const bool begins_down = run_.request().aim == Aim::Down && !down_begun(run_.record());
  if (begins_down && !who_is_paused(run_.situation()).empty()) return false;
  return run_.may_write();
}

void SpecPublisher::record_decisions() {
  for (int round = 0; round < kPlanRounds; ++round) {
    const Situation now = run_.situation();
    const bool took_down = takes_down(now);
    if (run_.request().aim == Aim::Down && !took_down) break;
    auto planned = run_.request().aim == Aim::Pause ? begin_pause(now)
                   : took_down                      ? plan_down(now, run_.began().tick)
                                                    : plan(now);
    if (!planned) break;
    run_.save(std::move(planned->entries));
    run_.log_event(planned->node, "", planned->event, planned->because);
    if (took_down && run_.request().climbs() && !takes_down(run_.situation())) {
      for (NodeState& node : run_.fleet().nodes) node.begin_anew();
    }
  }
  if (!position_at_ || run_.now().tick - *position_at_ >= kPositionEvery) {
    position_at_ = run_.now().tick;
    if (auto planned = plan_position(run_.situation())) {
      run_.save(std::move(planned->entries));
    }
  }
}

const protocol::NodeSpec& SpecPublisher::common_spec() {
  if (common_revision_ != run_.revision()) {
    means_.ground = run_.environment();
    common_ = common_goal(run_.situation(), means_);
    common_revision_ = run_.revision();
  }
  return common_;
}

void SpecPublisher::send_specs() {
  struct Due {
    NodeState* node;
    protocol::NodeSpec spec;
  };
  std::vector<Due> due;
  const bool down = takes_down(run_.situation());
  const bool finished_down = run_.request().aim == Aim::Down && !down;
  // Before it is known whose member runs, nobody is told to stop.
  if (down && order_of_stop(run_.situation(), run_.began().tick).step == StopStep::Listen) return;
  for (NodeState& node : run_.fleet().nodes) {
    if (node.phase != Phase::Speaking || !node.hello || node.signing || finished_down) continue;
    // A seed could go to both.
    if (may_be_two(node, run_.now().tick)) continue;
    if (node.refused && node.sent && node.heard_goal >= node.assign.goal) {
      node.refused.reset();
      run_.log_event(node.name, "", EventKind::NodeOnline, "its agent takes its goal after all");
    }
    const bool named =
        std::ranges::find(run_.request().pause, node.name) != run_.request().pause.end();
    if (run_.request().aim == Aim::Pause && !named) continue;
    if (!run_.record().has(fact::kCertificate.of(node.name)) &&
        !node.hello->certificate_request.empty()) {
      continue;
    }
    const auto wanted = [&] {
      return down ? coordinator::down_goal(run_.situation(), common_spec(), node, run_.began().tick)
                  : goal(run_.situation(), common_spec(), node);
    };
    const bool permit_differs =
        node.sent && node.assign.permit != permit_for(run_.record(), node.name);
    if (!node.sent || permit_differs || !same_goal(*node.sent, wanted())) {
      due.push_back({&node, wanted()});
    } else if (goes_out_again(node, run_.now().tick)) {
      // Who has named this goal has looked for it, or does.
      node.assign.look_now = node.assign.look_now && node.heard_goal < node.assign.goal;
      node.sent_at = run_.now().tick;
      run_.emit(Send{node.name, node.assign});
    }
  }
  if (due.empty()) return;
  // One number for all that go out now: it is written before any of them is sent.
  GoalNumber number = run_.record().get(fact::kGeneration);
  for (const Due& one : due) number = std::max(number, one.node->hello->kept.goal);
  run_.save(Put{{{fact::kGeneration, ++number}}});
  for (Due& one : due) {
    one.node->assign.goal = number;
    send_spec(*one.node, std::move(one.spec));
  }
}

void SpecPublisher::send_spec(NodeState& node, protocol::NodeSpec spec) {
  if (!node.sent) {
    node.first_goal = node.assign.goal;
    node.first_sent = run_.now().tick;
    node.climbed = run_.now().tick;
  }
  if (spec.down && node.down_goal == 0) node.down_goal = node.assign.goal;
  node.assign.look_now = !node.sent;
  node.assign.term = run_.record().get(fact::kTerm);
  node.assign.instance = run_.record().get(fact::kInstanceId);
  node.assign.spec = spec;
  node.assign.permit = permit_for(run_.record(), node.name);
  node.sent = std::move(spec);
  node.refusals = 0;
  node.sent_at = run_.now().tick;
  node.goal_at = run_.now().tick;
  node.moved = run_.now().tick;
  run_.emit(Send{node.name, node.assign});
}

}  // namespace skep::coordinator
