// skep local-depot and skep local-machine: background processes that the local provider starts.

#include "coordinator/cli/commands/commands.h"
#include "coordinator/providers/local/serve_depot.h"
#include "coordinator/providers/local/supervise.h"

namespace skep::coordinator {

int run_command(const Invocation& /*invocation*/, const LocalDepotOptions& options) {
  return local::serve_depot(options.folder, options.address, options.port);
}

int run_command(const Invocation& /*invocation*/, const LocalMachineOptions& options) {
  return local::supervise(options.folder);
}

}  // namespace skep::coordinator
