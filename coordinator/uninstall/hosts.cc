#include "coordinator/uninstall/hosts.h"

#include "common/strings.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/embedded/embedded_coordinator.h"
#include "coordinator/remote/commands.h"
#include "coordinator/render/text.h"
#include "coordinator/runtime/this_process.h"
#include "coordinator/ssh/argv.h"
#include "coordinator/ssh/bundle.h"
#include "coordinator/ssh/host_output.h"

namespace skep::coordinator::uninstall {
namespace {

/// Allows for erasing a large disk. SSH keepalives detect a dead link.
constexpr Duration kUninstallTimeout = std::chrono::hours(25);

// The agent runs from a copy, because it deletes the installed one. It outlives a lost connection,
// so the lock makes a repeated command wait for it.
constexpr const char* kUninstallScript = R"sh(
cd / && mkdir -p /opt && exec 9</opt || exit
flock -n 9 || { echo "waiting for an earlier uninstallation" >&2; flock 9; } || exit
trap 'rm -rf /opt/skep.uninstall' EXIT
unpack_bundle /opt/skep.uninstall && run_agent /opt/skep.uninstall uninstall "$@" 9<&-
)sh";

Result<protocol::UninstallReport> run_uninstaller(const ClusterContext& context,
                                                  const Machine& host,
                                                  const std::vector<std::string>& arguments) {
  ASSIGN_OR_RETURN(auto bundle, install::read_upload_stream(installed::agent_bundle()));
  const std::string script = std::string(install::kBundleFunctions) + kUninstallScript;
  ASSIGN_OR_RETURN(auto argv, ssh_arguments(context, host, false,
                                            install::root_command(host, script, arguments)));
  const auto show_progress = [&](std::string_view line) {
    if (!line.starts_with('{')) print_stderr(host.node.value + "  " + sanitize(line) + "\n");
  };
  ASSIGN_OR_RETURN(const auto result, skep::run({.argv = std::move(argv),
                                                 .input = std::move(bundle),
                                                 .inherit_environment = true,
                                                 .timeout = kUninstallTimeout,
                                                 .on_line = show_progress}));
  const auto lines = split_lines(result.out);
  auto report = protocol::decode_uninstall_result(lines.empty() ? "" : lines.back());
  if (!report && report.error().code == Code::Corrupt) {
    report.error().code = Code::Unavailable;
    report.error().explanation.evidence = {
        install::ssh_error(host, result.status, result.err).message};
  }
  return report;
}

}  // namespace

std::vector<UninstalledHost> uninstall_hosts(const ClusterContext& context,
                                             const ClusterState& state,
                                             const std::vector<Machine>& hosts, bool wipe_data) {
  std::vector<std::string> arguments{state.get(fact::kClusterId).value,
                                     std::to_string(state.get(fact::kTerm))};
  if (wipe_data) arguments.emplace_back("--wipe-data");
  return in_parallel(hosts, [&](const Machine& host) {
    return UninstalledHost{host.node, run_uninstaller(context, host, arguments)};
  });
}

Result<void> record_uninstalled(const ClusterContext& context, CoordinatorLock& lock,
                                const std::vector<UninstalledHost>& hosts, bool wiped) {
  RecordRequest request{.wiped = wiped};
  for (const UninstalledHost& host : hosts) {
    if (host.result) request.uninstalled.push_back(host.name);
  }
  if (request.uninstalled.empty()) return {};
  ASSIGN_OR_RETURN(const auto ledger, open_ledger(context));
  RETURN_IF_ERROR(
      execute_request(context, lock, *ledger, request, {[](const View&) {}, [] { return false; }}));
  return {};
}

}  // namespace skep::coordinator::uninstall
