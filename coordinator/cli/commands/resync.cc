// skep resync and skep repair: replace a member's data, or one table, with another member's.

#include "coordinator/policy/recovery/resync.h"

#include <fmt/format.h>

#include "common/machine_name.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {
namespace {

Result<NodeId> find_data_node(const ClusterContext& context, const std::string& name) {
  ASSIGN_OR_RETURN(const auto node, context.node(name));
  if (node.role == NodeRole::Arbitrator)
    return Error{Code::Invalid, name + " is an arbitrator and holds no data"};
  return node.name;
}

Result<NodeId> select_donor(const ClusterContext& context, const View& view, const NodeId& node,
                            const std::string& requested) {
  if (!requested.empty()) {
    auto donor = find_data_node(context, requested);
    if (donor && *donor == node) return Error{Code::Invalid, "a node cannot be its own donor"};
    return donor;
  }
  // Repeating the command resumes the operation.
  if (const OperationView* operation = current_operation(view)) {
    const auto* unfinished = std::get_if<ResyncParams>(&operation->params);
    if (unfinished != nullptr && unfinished->node == node) return unfinished->donor;
  }
  return choose_resync_donor(view, node);
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ResyncOptions& options) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto node, find_data_node(context, options.node));
  ASSIGN_OR_RETURN(const auto view, read_view(context));
  ASSIGN_OR_RETURN(const auto donor, select_donor(context, view, node, options.donor));

  const std::string name = configured_name(node).value;
  const std::string from = configured_name(donor).value;
  print_stderr(name + " will be drained, and get a full copy of the data of " + from + " (SST).\n");
  print_stderr(
      options.discard_old_data
          ? "Its current data will be DELETED first. Rows that only it has cannot be recovered.\n"
          : "Its current data will be set aside on " + name + ", not deleted.\n");
  if (view.copy_time) print_stderr("The copy takes " + estimate_text(*view.copy_time) + ".\n");
  const NodeView* source = find_node(view, donor);
  if (source != nullptr && is_known_to_differ(*source))
    print_stderr("Warning: " + from +
                 " differed from others when last checked. `skep verify --data` checks again.\n");
  if (!invocation.yes &&
      !prompt_for_phrase("Rows that only " + name + " has will no longer be in the cluster.",
                         "resync " + name + " from " + from)) {
    return not_confirmed(cluster, "--yes");
  }
  return run_operation(invocation, context,
                       {.operation = ResyncParams{node, donor, options.discard_old_data}});
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const RepairOptions& options) {
  ASSIGN_OR_RETURN(const auto table, protocol::parse_table_name(options.table));
  ASSIGN_OR_RETURN(const auto source, find_data_node(context, options.source));
  const std::string from = configured_name(source).value;
  print_stderr(fmt::format(
      "{0} will get the rows that it has on {1}, on all members.\n"
      "Meanwhile, writes to it fail. So do deletes in the tables that it refers to, and for a\n"
      "moment inserts.\n",
      sanitize(options.table), from));
  if (!invocation.yes &&
      !prompt_for_phrase("Each member's present rows will be kept in the database skep_repair.",
                         "repair from " + from)) {
    return not_confirmed(context.config.cluster, "--yes");
  }
  return run_operation(invocation, context, {.operation = RepairParams{table, source}});
}

}  // namespace skep::coordinator
