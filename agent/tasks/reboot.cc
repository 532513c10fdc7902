#include "agent/tasks/reboot.h"

#include "agent/effects/results.h"
#include "common/reasons/operations.h"

namespace skep::agent::tasks {
namespace {

/// No other unit has to stop before the agent, so a shutdown reaches it within seconds.
constexpr Duration kShutdownTimeout{60'000};

}  // namespace

Result<Step> RebootTask::next(const TaskInput& input) {
  if (input.rebooted) return Succeeded{"the machine has rebooted"};
  switch (phase_) {
    case Phase::Initial:
      phase_ = Phase::Requested;
      return Execute{"rebooting", RunTool{.argv = {"systemctl", "reboot"}}};
    case Phase::Requested:
      // Wait even after an error, because the shutdown itself can make systemctl fail.
      if (const auto output = tool_output(input.result); !output) failure_ = output.error().message;
      phase_ = Phase::Waiting;
      return Sleep{"rebooting", kShutdownTimeout};
    case Phase::Waiting:
      break;
  }
  return Error{Code::Unavailable,
               "the machine did not reboot: " + failure_,
               Reason::RebootFailed,
               {.fix = {"skep ssh " + input.context.spec.node.value + " -- systemctl list-jobs"}}};
}

}  // namespace skep::agent::tasks
