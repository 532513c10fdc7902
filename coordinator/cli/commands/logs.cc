// skep logs: shows a node's MariaDB, Consul or agent log over SSH, without secrets.

#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>

#include "common/spawn.h"
#include "common/strings.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/known_secrets.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/remote/commands.h"
#include "coordinator/render/redactor.h"

namespace skep::coordinator {
namespace {

/// A longer line is printed in pieces.
constexpr Bytes kMaxLogLine = mib(1);

/// Copies lines from `input` to stdout as they arrive. Returns false if stdout fails.
bool print_redacted(int input, Redactor redactor) {
  std::array<char, 16384> buffer{};
  std::string unread;
  for (ssize_t size = 0; (size = ::read(input, buffer.data(), buffer.size())) > 0;) {
    unread.append(buffer.data(), static_cast<std::size_t>(size));
    const auto end = unread.size() > kMaxLogLine.count ? unread.size() : unread.rfind('\n') + 1;
    for (const std::string& line : split_lines(unread.substr(0, end))) {
      if (!print(redactor.redact(line) + "\n")) return false;
    }
    unread.erase(0, end);
  }
  return print(redactor.redact(unread));
}

/// Like exec_ssh(), but filters the output. The ssh process ends when this one does.
Result<int> run_ssh_redacted(const Invocation& invocation, const ClusterContext& context,
                             const Machine& machine, const std::string& line) {
  auto output = make_pipe();
  const pid_t child = output ? ::fork() : -1;
  if (child < 0) return Error{Code::Unavailable, "cannot start ssh"};
  if (child == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGTERM);
    ::dup2(output->write.get(), STDOUT_FILENO);
    ::_exit(
        report_error(invocation, context.config.cluster, exec_ssh(context, machine, false, line)));
  }
  output->write.close();
  int status = 0;
  const bool exited = print_redacted(output->read.get(), Redactor(known_secrets(context))) &&
                      ::waitpid(child, &status, 0) == child && WIFEXITED(status);
  return exited ? WEXITSTATUS(status) : static_cast<int>(Exit::Failed);
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const LogsOptions& options) {
  ASSIGN_OR_RETURN(const auto machine, find_machine(context, options.node));
  const std::string lines = std::to_string(options.lines);
  std::vector<std::string> argv;
  if (options.container == "agent" || options.container == "backup") {
    argv = {"journalctl", "--no-pager", "--unit=skep-" + options.container, "--lines=" + lines};
    if (options.follow) argv.emplace_back("--follow");
  } else {
    // MariaDB logs to stderr, but a pipe should receive the log.
    argv = {"sh", "-c", R"(exec docker logs "$@" 2>&1)", "sh", "--timestamps", "--tail=" + lines};
    if (options.follow) argv.emplace_back("--follow");
    const std::string container = options.container == "db"       ? member_container(options.node)
                                  : options.container == "consul" ? "consul"
                                                                  : "skep-" + options.container;
    argv.push_back(container);
    argv = with_container_check(options.node, container, ContainerCheck::Exists, argv);
  }
  return run_ssh_redacted(invocation, context, machine, root_command(machine, argv));
}

}  // namespace skep::coordinator
