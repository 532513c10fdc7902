// skep ssh: opens a root shell or runs a command on a node.

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/remote/commands.h"

namespace skep::coordinator {

Result<int> execute(const Invocation&, const ClusterContext& context, const SshOptions& options) {
  ASSIGN_OR_RETURN(const auto machine, find_machine(context, options.node));
  const bool terminal = stdin_is_terminal() && stdout_is_terminal();
  const std::string line =
      options.command.empty() ? root_shell(machine) : root_command(machine, options.command);
  return exec_ssh(context, machine, terminal, line);
}

}  // namespace skep::coordinator
