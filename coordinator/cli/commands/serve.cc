// skep serve: runs or installs the service, which monitors and repairs the cluster.

#include <filesystem>

#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/export_file.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/context_hosts.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/service/install/install.h"
#include "coordinator/service/standby/standby.h"
#include "coordinator/service/start.h"
#include "coordinator/systemd/installation.h"

namespace skep::coordinator {
namespace {

Result<void> install_service(const Invocation& invocation, const ClusterContext& context) {
  RETURN_IF_ERROR(prepare_service_install(context));
  std::error_code ec;
  const auto file =
      std::filesystem::absolute(invocation.config.empty() ? context.file : invocation.config, ec);
  {
    ASSIGN_OR_RETURN(const auto lock, acquire_lock(invocation, context));
    RETURN_IF_ERROR(with_fix(install_service_files(context, file.lexically_normal()),
                             {"skep serve --install"}));
  }
  const std::string unit = service_unit_name(context.config.cluster);
  RETURN_IF_ERROR(with_fix(enable_service(context.config.cluster), {"journalctl -u " + unit}));
  if (is_standby(context)) {
    print("Installed and started " + unit + " as a standby.\n" +
          next_steps({"skep promote --dry-run  # check that it has the current state",
                      "journalctl -u " + unit + "  # show its log"}));
    return {};
  }
  print("Installed and started " + unit +
        ".\nRoot and members of the group skep can run status, up and down.\n" +
        next_steps({"skep status", "skep ui  # print the link to its web console",
                    "journalctl -u " + unit + "  # show its log",
                    "systemctl disable --now " + unit + "  # turn it off"}));
  return {};
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ServeOptions& options) {
  if (options.standby) {
    ExportReader read_state;
    if (!options.export_file.empty())
      read_state = [&] { return read_export(options.export_file, options.passphrase_file); };
    RETURN_IF_ERROR(prepare_standby(context, read_state));
  }
  // With `hosts_from`, a new standby has just got its hosts from the export.
  ASSIGN_OR_RETURN(const auto complete,
                   options.export_file.empty() ? context : with_recorded_hosts(context));
  RETURN_IF_ERROR(options.install ? install_service(invocation, complete)
                                  : run_service(invocation.config, complete));
  return 0;
}

}  // namespace skep::coordinator
