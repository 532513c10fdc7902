// skep sql: runs the MariaDB client in a node's container, as root over the Unix socket.

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/remote/commands.h"

namespace skep::coordinator {
namespace {

/// Replaces stdin with `text`. As an argument, it would be visible to every user on the node.
Result<void> put_on_stdin(const std::string& text) {
  const int file = ::memfd_create("skep-sql", 0);
  if (file < 0 || ::write(file, text.data(), text.size()) != static_cast<ssize_t>(text.size()) ||
      ::lseek(file, 0, SEEK_SET) != 0 || ::dup2(file, STDIN_FILENO) < 0) {
    return Error{Code::Internal,
                 std::string("cannot buffer the statement: ") + std::strerror(errno)};
  }
  ::close(file);
  return {};
}

}  // namespace

Result<int> execute(const Invocation&, const ClusterContext& context, const SqlOptions& options) {
  ASSIGN_OR_RETURN(const auto machine, find_machine(context, options.node));
  const auto& nodes = context.config.nodes;
  const auto node = std::ranges::find(nodes, machine.node, &NodeConfig::name);
  if (node != nodes.end() && node->role == NodeRole::Arbitrator) {
    return with_fix({Code::Unavailable,
                     options.node + " is an arbitrator and runs no MariaDB. Use a data node"},
                    {"skep status"});
  }
  const bool prompt = !options.statement && stdin_is_terminal() && stdout_is_terminal();
  if (options.statement) {
    RETURN_IF_ERROR(put_on_stdin(*options.statement + "\n"));
  }
  const auto argv = with_container_check(options.node, member_container(options.node),
                                         ContainerCheck::Running, sql_argv(options.node, prompt));
  return exec_ssh(context, machine, prompt, root_command(machine, argv));
}

}  // namespace skep::coordinator
