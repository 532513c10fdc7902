#include "coordinator/remote/inspect.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/files.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/providers/usage.h"
#include "coordinator/remote/commands.h"
#include "coordinator/ssh/agent_session.h"
#include "coordinator/ssh/host_output.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {
namespace {

/// How much of each journal goes into a support report.
constexpr int kAgentLogLines = 200;

Result<NodeSnapshot> fetch_snapshot(const ClusterContext& context, const Machine& machine) {
  ASSIGN_OR_RETURN(auto result, run_script(context, machine, node_snapshot_script()));
  if (result.status != 0) {
    return Error{Code::Unavailable, machine.node.value + ": " + result.err};
  }
  return parse_node_snapshot(machine.node, result.out);
}

GuestRow inspect_guest(const ClusterContext& context, const BilledGuest& target) {
  GuestRow row = to_guest_row(target);
  Machine machine = target.machine;
  if (machine.ssh_address.empty()) {
    row.inspection_error = "it has no address yet";
    return row;
  }
  // Use a separate known_hosts file, because another machine may have this node's name now.
  machine.node = NodeId("orphan-" + std::to_string(target.id));
  const auto result = run_script(context, machine, usage_script(context.config.disk.mysql_path));
  if (auto removed = remove_file(install::known_hosts_path(context.state_dir, machine.node));
      !removed) {
    row.inspection_error = removed.error().message;
    return row;
  }
  const auto usage = result ? parse_usage(result->out) : std::optional<std::vector<std::string>>{};
  if (usage) row.usage = *usage;
  if (!usage) row.inspection_error = result ? "the output was truncated" : one_line(result.error());
  return row;
}

}  // namespace

Result<std::vector<NodeSnapshot>> fetch_snapshots(const ClusterContext& context,
                                                  const std::vector<Machine>& machines) {
  std::string off;
  for (const NodeConfig& node : context.config.nodes) {
    const auto runs_node = [&](const Machine& machine) {
      return machine.running && configured_name(machine.node) == node.name;
    };
    if (std::ranges::none_of(machines, runs_node)) {
      off += (off.empty() ? "" : ", ") + node.name.value;
    }
  }
  if (!off.empty()) {
    return Error{Code::Unavailable, "adoption needs every node, but these are not running: " + off};
  }
  auto responses = in_parallel(
      machines, [&](const Machine& machine) { return fetch_snapshot(context, machine); });
  std::vector<NodeSnapshot> snapshots;
  for (Result<NodeSnapshot>& response : responses) {
    if (!response) return std::move(response).error().within("adoption needs every node");
    snapshots.push_back(std::move(*response));
  }
  return snapshots;
}

Result<std::vector<install::HostDisk>> list_disks(const ClusterContext& context,
                                                  const Machine& machine) {
  ASSIGN_OR_RETURN(const auto result,
                   run_script(context, machine, "exec /opt/skep/bin/skep-agent disks"));
  if (result.status == 0) return install::parse_host_disks(result.out);
  // A host that has failed its disk check has no agent yet.
  AgentSession session({context.state_dir, installed::agent_bundle()}, machine);
  RETURN_IF_ERROR(session.start("disks"));
  const auto line = session.read_line();
  return line ? install::parse_host_disks(*line) : line.error();
}

GuestRow to_guest_row(const BilledGuest& target) {
  return {.node = target.machine.node,
          .id = target.id,
          .description = target.description,
          .gone = target.gone,
          .usage = {},
          .inspection_error = ""};
}

std::vector<GuestRow> inspect_guests(const ClusterContext& context,
                                     const std::vector<BilledGuest>& guests) {
  return in_parallel(guests,
                     [&](const BilledGuest& guest) { return inspect_guest(context, guest); });
}

std::map<NodeId, std::vector<std::string>> read_agent_logs(const ClusterContext& context,
                                                           const std::vector<Machine>& machines) {
  const std::string script = "journalctl --no-pager --unit=skep-agent --unit=skep-backup --lines=" +
                             std::to_string(kAgentLogLines) + " 2>&1\n";
  const auto logs = in_parallel(machines, [&](const Machine& machine) {
    return std::pair(machine.node, output_or_error_lines(run_script(context, machine, script)));
  });
  return {logs.begin(), logs.end()};
}

}  // namespace skep::coordinator
