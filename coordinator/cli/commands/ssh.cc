// skep ssh: opens a root shell or runs a command on a node.

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/nodes/remote.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {

int run_command(const Invocation& invocation, const SshOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const auto machine = find_machine(context, options.node);
  if (!machine) return fail(invocation, context.config.cluster, machine.error());
  const bool terminal = stdin_is_terminal() && stdout_is_terminal();
  const std::string line =
      options.command.empty() ? root_shell(*machine) : root_command(*machine, options.command);
  return exec_ssh(invocation, context, *machine, terminal, line);
}

}  // namespace skep::coordinator
