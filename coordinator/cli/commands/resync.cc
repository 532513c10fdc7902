// skep resync and skep repair: replace a member's data, or one object, with another member's.

#include "coordinator/policy/recovery/resync.h"

#include <fmt/format.h>

#include "common/machine_name.h"
#include "common/strings.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/replica/site_state.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/errors.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/remote/commands.h"
#include "coordinator/remote/definitions.h"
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

Result<MemberContainers> find_data_members(const ClusterContext& context) {
  MemberContainers members;
  for (const NodeConfig& node : context.config.nodes) {
    if (node.role == NodeRole::Arbitrator) continue;
    ASSIGN_OR_RETURN(auto machine, find_machine(context, node.name.value));
    members[node.name] = in_member_container(context, std::move(machine));
  }
  return members;
}

/// Returns the nodes on which the definition is not that of `source`, such as "sw2, sw3", or "".
std::string list_unlike(const DefinitionChecksums& found, const NodeId& source) {
  std::vector<std::string> names;
  for (const auto& [node, checksum] : found) {
    if (checksum != found.at(source)) names.push_back(node.value);
  }
  return join(names, ", ");
}

/// This is a single replicated statement, so it needs no operation.
Result<int> repair_definition(const Invocation& invocation, const ClusterContext& context,
                              const DefinedObject& object, const NodeId& source) {
  if (invocation.json) return Error{Code::Invalid, "--trigger and --view have no JSON output"};
  RETURN_IF_ERROR(require_writable_site(context, "repair a definition"));
  ASSIGN_OR_RETURN(const auto members, find_data_members(context));
  ASSIGN_OR_RETURN(const auto found, compare_definitions(members, object));
  const std::string name = sanitize(object.description());
  const bool drops = found.at(source).empty();
  const std::string unlike = list_unlike(found, source);
  if (unlike.empty() && drops) return Error{Code::Invalid, "no member has " + name};
  if (unlike.empty()) return print_or_fail("All members already agree on " + name + ".\n");

  const std::string plan =
      drops ? fmt::format("This drops {} on {}, because {} lacks it.", name, unlike, source.value)
            : fmt::format("This gives {} {} as {} has it.", unlike, name, source.value);
  if (!invocation.yes && !prompt_for_phrase(plan, "repair from " + source.value))
    return not_confirmed(context.config.cluster, "--yes");
  const std::vector<std::string> fix{"skep resync NODE --from " + source.value + "  # for " +
                                     unlike};
  RETURN_IF_ERROR(with_fix(copy_definition(members, found, object, source), fix));
  ASSIGN_OR_RETURN(const auto after, compare_definitions(members, object));
  if (const std::string still = list_unlike(after, source); !still.empty())
    return with_fix({Code::Unavailable, name + " still differs on " + still}, fix);
  return print_or_fail(drops ? "No member has " + name + " any more.\n"
                             : "All members now agree on " + name + ".\n");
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
  if (options.trigger || options.view) {
    const auto kind = options.trigger ? DefinedObject::Kind::Trigger : DefinedObject::Kind::View;
    return repair_definition(invocation, context, {kind, table}, configured_name(source));
  }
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
