// Runs commands as root on a node, over SSH with its pinned host key.

#pragma once

#include <cstdint>
#include <future>
#include <string>
#include <vector>

#include "common/processes.h"
#include "common/result.h"
#include "common/time.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/model/view/view.h"
#include "coordinator/providers/provider.h"

namespace skep::coordinator {

/// The default time limit of run_script(). It allows for one round of `skep verify` on a node.
inline constexpr Duration kRemoteScriptTimeout{30'000};

/// Quotes `argv` for the remote shell. Adds sudo unless the SSH user is root.
std::string root_command(const Machine& machine, const std::vector<std::string>& argv);

/// Returns the command for a root login shell, or "" if ssh opens one by default.
std::string root_shell(const Machine& machine);

enum class ContainerCheck : std::uint8_t { Exists, Running };

/// Wraps `argv` so that it runs only if `container` passes `check`. Otherwise the wrapper prints an
/// error with a fix and exits with Exit::Failed.
std::vector<std::string> with_container_check(const std::string& node, const std::string& container,
                                              ContainerCheck check,
                                              const std::vector<std::string>& argv);

/// Returns the name of the MariaDB container for a node name or a machine name.
std::string member_container(const std::string& node);

/// Returns the command that runs the MariaDB client in the container of `node`. It forces UTF-8,
/// because with the client's default of latin1 the input would be encoded twice.
std::vector<std::string> sql_argv(const std::string& node, bool prompt);

/// Asks the provider for the machines in the roster. Needs no lock.
Result<std::vector<Machine>> find_machines(const ClusterContext& context);

/// Returns the machine of `node`.
/// Fails with Code::Invalid for an unknown node, and Code::Unavailable if it has no running
/// machine.
Result<Machine> find_machine(const ClusterContext& context, const std::string& node);

/// Like find_machine(), for the writer. Fails with Code::Unavailable if `view` has none.
Result<Machine> find_writer(const ClusterContext& context, const View& view);

/// Returns the ssh command that runs `line`, or a shell if it is empty. `terminal` allocates a TTY.
Result<std::vector<std::string>> ssh_arguments(const ClusterContext& context,
                                               const Machine& machine, bool terminal,
                                               const std::string& line);

/// Replaces this process with ssh. Returns only if that fails.
Error exec_ssh(const ClusterContext& context, const Machine& machine, bool terminal,
               const std::string& line);

/// Runs a shell script as root, and calls `on_line` for each line of output. Fails if SSH fails or
/// `timeout` expires. A non-zero exit status of the script is not an error.
Result<ProcessResult> run_script(const ClusterContext& context, const Machine& machine,
                                 const std::string& script,
                                 const std::function<void(std::string_view)>& on_line = {},
                                 Duration timeout = kRemoteScriptTimeout);

/// Returns a script's output, followed by the error if it failed.
std::vector<std::string> output_or_error_lines(const Result<ProcessResult>& result);

/// Returns the result of `call` for each item. Each gets a thread, because an unreachable host
/// takes a full timeout.
template <typename Item, typename Call>
auto in_parallel(const std::vector<Item>& items, const Call& call) {
  using Value = std::invoke_result_t<Call, const Item&>;
  std::vector<std::future<Value>> running;
  for (const Item& item : items)
    running.push_back(std::async(std::launch::async, [&] { return call(item); }));
  std::vector<Value> results;
  for (auto& each : running) results.push_back(each.get());
  return results;
}

}  // namespace skep::coordinator
