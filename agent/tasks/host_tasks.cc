#include "agent/tasks/host_tasks.h"

#include "agent/effects/results.h"
#include "agent/reconcilers/host/packages/commands.h"
#include "agent/reconcilers/host/packages/failure.h"
#include "common/reasons/host.h"
#include "common/reasons/operations.h"

namespace skep::agent::tasks {
namespace {

/// How long to wait for another program, such as an unattended upgrade, to release the lock.
constexpr Duration kPackageLockTimeout{600'000};

struct UpdateCommand {
  std::string activity;
  RunTool tool;
  bool may_fail = false;
};

std::vector<UpdateCommand> update_commands(packages::Backend backend) {
  const UpdateCommand upgrade{"updating packages", packages::upgrade_all(backend)};
  if (backend != packages::Backend::Apt) return {upgrade};
  // dpkg may fail on a missing dependency, which the upgrade then installs.
  return {{"finishing any interrupted installation", packages::configure_unpacked(), true},
          {"updating the package lists", packages::update_apt_lists()},
          upgrade};
}

/// No other unit has to stop before the agent, so a shutdown reaches it within seconds.
constexpr Duration kShutdownTimeout{60'000};

}  // namespace

Result<Step> UpdatePackagesTask::next(const TaskInput& input) {
  const auto backend = packages::detect_backend(input.context.host);
  if (!backend)
    return refusal(Reason::UnsupportedOs, "cannot update packages on " + input.context.host.os_id);
  const std::vector<UpdateCommand> commands = update_commands(*backend);
  if (commands_started_ > 0 && !commands[commands_started_ - 1].may_fail &&
      !tool_output(input.result)) {
    const auto tool = as<ToolResult>(input.result);
    Diagnosis diagnosis = tool ? packages::diagnose(packages::make_desired(input.context), *tool)
                               : Diagnosis{tool.error()};
    if (diagnosis.recheck_after && input.elapsed < kPackageLockTimeout) {
      commands_started_ = 0;
      return Sleep{diagnosis.error.message, *diagnosis.recheck_after};
    }
    diagnosis.error.reason = Reason::PackageUpdateFailed;
    return std::move(diagnosis.error).within(commands[commands_started_ - 1].activity + " failed");
  }
  if (commands_started_ == commands.size()) return Succeeded{"the packages are up to date"};
  const UpdateCommand& command = commands[commands_started_++];
  Execute step{command.activity, command.tool};
  packages::use_proxy(input.context.spec.http_proxy, step.effect);
  return step;
}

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
