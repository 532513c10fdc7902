#include "coordinator/cli/commands/serve_install.h"

#include <unistd.h>

#include <filesystem>

#include "common/files.h"
#include "common/processes.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/serve_install/move_state.h"
#include "coordinator/cli/commands/serve_install/program.h"
#include "coordinator/cli/inputs/service_inputs.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/runtime/service/installation.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

/// The unit needs the "+" prefix of ExecStartPre= and ProtectSystem=strict.
constexpr int kOldestSystemd = 232;

/// Returns 0 if systemd is not running.
int running_systemd_version() {
  if (::access("/run/systemd/system", F_OK) != 0) return 0;
  const auto result = skep::run({.argv = {"systemctl", "--version"}});  // "systemd 252 (252.38-1)"
  const auto fields = split_fields(result ? first_line(result->out) : "");
  return fields.size() < 2 ? 0 : parse_leading_integer<int>(fields[1]).value_or(0);
}

Result<void> run_tool(const std::vector<std::string>& argv) {
  auto result = skep::run(Command{.argv = argv});
  if (!result) return std::move(result).error().within(argv.front());
  if (result->status == 0) return {};
  return Error{Code::Unavailable, argv.front() + " " + argv.back() + ": " + result->err};
}

Result<void> install_files(const ClusterContext& context, const fs::path& file) {
  const std::string& cluster = context.config.cluster;
  // The credential and the drop-ins of another cluster with this name must not be overwritten.
  RETURN_IF_ERROR(check_home_is_unused(context, service_home(cluster)));
  ASSIGN_OR_RETURN(const auto has_credential, store_provider_credential(context));
  ASSIGN_OR_RETURN(auto program, install_program());
  ServiceLayout layout{.cluster = cluster, .program = program};
  layout.local = context.config.capabilities.on_this_computer;
  layout.directory = file.parent_path().string();
  layout.config_file = file.filename().string();
  layout.has_credential = has_credential;
  layout.systemd_version = running_systemd_version();
  for (const ServiceFile& unit_file : service_files(layout)) {
    RETURN_IF_ERROR(unit_file.text.empty() ? remove_file(unit_file.path)
                                           : replace_file(unit_file.path, unit_file.text));
  }
  RETURN_IF_ERROR(run_tool({"systemd-sysusers", "skep.conf"}));
  if (!layout.local) {
    RETURN_IF_ERROR(move_cluster_directory(context, file, service_home(cluster)));
  }
  return run_tool({"systemctl", "daemon-reload"});
}

}  // namespace

Result<int> install_service(const Invocation& invocation, const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  std::error_code ec;
  if (running_systemd_version() < kOldestSystemd) {
    return refusal(Reason::ServiceNotSupported,
                   "cannot install the service: systemd is not running, or is older than version " +
                       std::to_string(kOldestSystemd),
                   {.fix = {"skep serve  # run it in the foreground"}});
  }
  if (::geteuid() != 0) {
    return refusal(Reason::RootRequired, "installing the service requires root",
                   {.fix = {"sudo skep serve --install"}});
  }
  RETURN_IF_ERROR(undo_interrupted_move(context));
  if (!has_ledger(context)) {
    return refusal(Reason::ClusterNotCreated, "the cluster has not been created yet",
                   {.fix = {"skep up"}});
  }
  const fs::path file =
      fs::absolute(invocation.config.empty() ? context.file : invocation.config, ec);
  {
    ASSIGN_OR_RETURN(const auto lock, acquire_lock(invocation, context));
    RETURN_IF_ERROR(
        with_fix(install_files(context, file.lexically_normal()), {"skep serve --install"}));
  }
  RETURN_IF_ERROR(with_fix(run_tool({"systemctl", "enable", "--now", service_unit_name(cluster)}),
                           {"journalctl -u " + service_unit_name(cluster)}));
  const std::string unit = service_unit_name(cluster);
  print("Installed and started " + unit +
        ".\nRoot and members of the group skep can run status, up and down.\n" +
        next_steps({"skep status", "skep ui  # print the link to its web console",
                    "journalctl -u " + unit + "  # show its log",
                    "systemctl disable --now " + unit + "  # turn it off"}));
  return 0;
}

}  // namespace skep::coordinator
