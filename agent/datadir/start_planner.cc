#include "agent/datadir/start_planner.h"

#include <array>
#include <string>
#include <utility>

#include "agent/datadir/start_steps.h"

namespace skep::agent::datadir {
namespace {

void refuse_wrong_series(StartPlan& plan) {
  if (const auto refused = check_series(plan.facts)) plan.add(*refused);
}

/// Without a position, recovery would create a database or report a seqno that was never reached.
void recover_if_possible(StartPlan& plan) {
  if (plan.facts.data.has_position()) plan.recover_position();
}

void report_position(StartPlan& plan) {
  const protocol::Position none{.uuid = std::string(protocol::kZeroUuid)};
  plan.add(ReportPosition{plan.facts.data.has_position() ? plan.facts.recovered.value() : none});
}

// Each step sees the effects of those before it. The last one always ends the program.
// clang-format off
constexpr std::array kServerSteps{
    close_previous_run,
    refuse_wrong_series,
    prepare_directories,
    recover_if_possibly_ahead,
    verify_ahead,
    mark_interrupted_ddl,
    undo_sst_request,
    consume_token,
    prepare_launch,
    retire_binary_log,
    launch,
};
constexpr std::array kRecoverSteps{
    refuse_wrong_series,
    recover_if_possibly_ahead,
    verify_ahead,
    mark_interrupted_ddl,
    undo_sst_request,
    recover_if_possible,
    report_position,
};
// clang-format on

}  // namespace

std::vector<StartAction> StartPlanner::next(const StartFacts& facts) {
  StartPlan plan{.facts = facts, .token = token_};
  for (; plan.actions.empty(); ++next_step_) {
    const auto step =
        mode_ == StartMode::Server ? kServerSteps.at(next_step_) : kRecoverSteps.at(next_step_);
    step(plan);
  }
  return std::move(plan.actions);
}

}  // namespace skep::agent::datadir
