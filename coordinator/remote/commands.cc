#include "coordinator/remote/commands.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/errors.h"
#include "coordinator/render/errors.h"
#include "coordinator/ssh/argv.h"
#include "coordinator/ssh/host_output.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {
namespace {

// Runs in the same SSH session as the command that it guards, to save a connection.
constexpr const char* kContainerScript = R"(
node=$1 container=$2 check=$3 failure_status=$4
shift 4
fail() {
  printf 'skep: %s: %s\n  Fix       %s\n' "$node" "$1" "$2" >&2
  exit "$failure_status"
}
output=$(docker container inspect --format '{{.State.Status}}' "$container" 2>&1 </dev/null)
status=$?
last=${output##*
}
case $status.$last in
  0.running) ;;
  0.*) [ "$check" = exists ] || fail "container $container is not running: $last" "skep why $node" ;;
  127.*) fail "Docker is not installed" "skep up" ;;
  *"o such container"*) fail "container $container does not exist" "skep up" ;;
  *) fail "Docker is not responding: $last" "skep why $node" ;;
esac
exec "$@"
)";

/// A single writer's reads wait for whatever blocks commits. An operator must be able to look for
/// that cause. A wsrep_sync_wait that the operator has chosen has another value, and stays.
constexpr const char* kUndoCausalReads =
    "--init-command=SET wsrep_sync_wait = IF(@@wsrep_sync_wait = 7"
    " AND LOCATE('@skep_role', @@init_connect), 0, @@wsrep_sync_wait)";

}  // namespace

std::string root_command(const Machine& machine, const std::vector<std::string>& argv) {
  std::string line = machine.ssh_user == "root" ? "exec" : "exec sudo -n --";
  for (const std::string& argument : argv) line += " " + install::shell_quote(argument);
  return line;
}

std::string root_shell(const Machine& machine) {
  return machine.ssh_user == "root" ? "" : "exec sudo -n -i";
}

std::vector<std::string> with_container_check(const std::string& node, const std::string& container,
                                              ContainerCheck check,
                                              const std::vector<std::string>& argv) {
  std::vector<std::string> all{"sh",
                               "-c",
                               kContainerScript,
                               "skep",
                               node,
                               container,
                               check == ContainerCheck::Running ? "running" : "exists",
                               std::to_string(static_cast<int>(Exit::Failed))};
  all.insert(all.end(), argv.begin(), argv.end());
  return all;
}

std::string member_container(const std::string& node) {
  return "db-" + configured_name(NodeId(node)).value;
}

std::vector<std::string> sql_argv(const std::string& node, bool prompt) {
  std::vector<std::string> argv{"docker",
                                "exec",
                                prompt ? "-it" : "-i",
                                member_container(node),
                                "mariadb",
                                "--user=root",
                                "--default-character-set=utf8mb4",
                                kUndoCausalReads};
  if (!prompt) argv.emplace_back("--batch");
  return argv;
}

Result<std::vector<Machine>> find_machines(const ClusterContext& context) {
  RETURN_IF_ERROR(check_state_access(context));
  ASSIGN_OR_RETURN(const auto provider, make_provider(context));
  return provider->describe(context.roster);
}

Result<Machine> find_machine(const ClusterContext& context, const std::string& node) {
  ASSIGN_OR_RETURN(const auto known, context.node(node));
  ASSIGN_OR_RETURN(auto machines, find_machines(context));
  const auto found = std::ranges::find(machines, known.name, &Machine::node);
  if (found == machines.end()) {
    return Error{Code::Unavailable, node + " has no machine yet; run `skep up` to create it"};
  }
  if (!found->running) {
    return Error{Code::Unavailable, node + " is powered off" +
                                        (context.config.capabilities.on_this_computer
                                             ? "; run `skep local start " + node + "`"
                                             : "")};
  }
  return *found;
}

Result<Machine> find_writer(const ClusterContext& context, const View& view) {
  if (view.writer.empty())
    return with_fix({Code::Unavailable, "no member accepts writes"}, {"skep status"});
  return find_machine(context, view.writer.value);
}

Result<std::vector<std::string>> ssh_arguments(const ClusterContext& context,
                                               const Machine& machine, bool terminal,
                                               const std::string& line) {
  RETURN_IF_ERROR(create_state_directory(context));
  ASSIGN_OR_RETURN(auto argv, install::pinned_ssh_argv(context.state_dir, machine));
  if (terminal) std::ranges::replace(argv, std::string("-T"), std::string("-t"));
  if (!line.empty()) argv.push_back(line);
  return argv;
}

Error exec_ssh(const ClusterContext& context, const Machine& machine, bool terminal,
               const std::string& line) {
  ASSIGN_OR_RETURN(const auto argv, ssh_arguments(context, machine, terminal, line));
  return exec(argv);
}

Result<ProcessResult> run_script(const ClusterContext& context, const Machine& machine,
                                 const std::string& script,
                                 const std::function<void(std::string_view)>& on_line,
                                 Duration timeout) {
  // On stdin the script needs no quoting and has no prefix length limit.
  ASSIGN_OR_RETURN(auto argv,
                   ssh_arguments(context, machine, false, root_command(machine, {"sh", "-s"})));
  auto result = skep::run({.argv = std::move(argv),
                           .input = script,
                           .inherit_environment = true,
                           .timeout = timeout,
                           .on_line = on_line});
  if (!result) return std::move(result).error().within(machine.node.value);
  if (result->status == install::kSshFailureStatus)
    return install::ssh_error(machine, install::kSshFailureStatus, result->err);
  return result;
}

std::vector<std::string> output_or_error_lines(const Result<ProcessResult>& result) {
  constexpr const char* kErrorPrefix = "error: ";
  if (!result) return split_crlf_lines(kErrorPrefix + one_line(result.error()));
  return split_crlf_lines(result->status == 0 ? result->out
                                              : result->out + kErrorPrefix + result->err);
}

}  // namespace skep::coordinator
