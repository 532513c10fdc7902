#include "agent/tasks/update_packages.h"

#include "agent/effects/results.h"
#include "agent/reconcilers/host/packages/commands.h"
#include "agent/reconcilers/host/packages/names.h"

namespace skep::agent::tasks {
namespace {

struct UpdateCommand {
  std::string activity;
  RunTool tool;
  bool may_fail = false;
};

std::vector<UpdateCommand> update_commands(packages::Backend backend) {
  using packages::package_tool;
  if (backend == packages::Backend::Dnf)
    return {{"updating packages", package_tool({"dnf", "upgrade", "--assumeyes", "--refresh"})}};
  if (backend == packages::Backend::Yum) {
    return {{"updating the package lists", package_tool({"yum", "clean", "expire-cache"})},
            {"updating packages", package_tool({"yum", "update", "--assumeyes"})}};
  }
  // dpkg may fail on a missing dependency, which --fix-broken then installs. A new kernel is a new
  // package, so it needs --with-new-pkgs.
  return {{"finishing any interrupted installation", packages::configure_unpacked(), true},
          {"updating the package lists", packages::update_apt_lists()},
          {"updating packages", packages::apt_get({"--no-install-recommends", "--fix-broken",
                                                   "--no-remove", "--with-new-pkgs", "upgrade"})}};
}

}  // namespace

Result<Step> UpdatePackagesTask::next(const TaskInput& input) {
  const auto backend = packages::detect_backend(input.context.host);
  if (!backend)
    return refusal(Reason::UnsupportedOs, "cannot update packages on " + input.context.host.os_id);
  const std::vector<UpdateCommand> commands = update_commands(*backend);
  if (commands_started_ > 0) {
    const UpdateCommand& previous = commands[commands_started_ - 1];
    if (const auto output = tool_output(input.result); !output && !previous.may_fail) {
      return Error{Code::Unavailable,
                   previous.activity + " failed: " + output.error().message,
                   Reason::PackageUpdateFailed,
                   {.fix = {"skep ssh " + input.context.spec.node.value + "  # check why " +
                            previous.tool.argv.front() + " fails"}}};
    }
  }
  if (commands_started_ == commands.size()) return Succeeded{"the packages are up to date"};
  const UpdateCommand& command = commands[commands_started_++];
  return Execute{command.activity, command.tool};
}

}  // namespace skep::agent::tasks
