// skep local-package-server and skep local-machine: background processes of the local provider.

#include "coordinator/cli/commands/commands.h"
#include "coordinator/providers/local/package_server.h"
#include "coordinator/providers/local/supervise.h"

namespace skep::coordinator {

int run_command(const Invocation& /*invocation*/, const LocalPackageServerOptions& options) {
  return local::run_package_server(options.directory, options.address, options.port);
}

int run_command(const Invocation& /*invocation*/, const LocalMachineOptions& options) {
  return local::supervise(options.directory);
}

}  // namespace skep::coordinator
