// skep set-aside list, export and delete: manage the copies of old data on the nodes.
// skep acknowledge: clears the conditions about those copies, and about data that differs.

#include "protocol/report/set_aside.h"

#include "common/machine_name.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/policy/recovery/data_differences.h"
#include "coordinator/remote/commands.h"
#include "coordinator/set_aside/copies.h"
#include "coordinator/set_aside/export.h"

namespace skep::coordinator {
namespace {

std::string describe_origin(const set_aside::Copy& copy) {
  if (copy.name.starts_with(protocol::kResyncedPrefix)) return "skep resync";
  if (copy.name.starts_with(protocol::kBeforeRestorePrefix)) return "skep restore";
  if (copy.name.starts_with(protocol::kReplacedPrefix)) return "recovery or restore";
  const std::string origin = copy.name.starts_with(protocol::kInterruptedPrefix)
                                 ? "crash in DDL or a vote"
                                 : "expelled, or known to differ";
  return copy.needs_acknowledgement ? origin + ", not acknowledged" : origin;
}

std::string copies_text(const std::vector<set_aside::Copy>& copies) {
  if (copies.empty()) return "Found no data that is set aside.\n";
  std::vector<TableRow> rows{{"NODE", "NAME", "SIZE", "SET ASIDE", "CAUSE"}};
  for (const set_aside::Copy& copy : copies) {
    rows.push_back({configured_name(copy.machine.node).value, copy.name,
                    std::to_string(copy.size.count >> 20U) + " MiB", copy.created_at,
                    describe_origin(copy)});
  }
  return table_text(rows);
}

/// Prints `inventory` as JSON (packaging/schema/set-aside.json), or else `text` and the errors.
/// Returns the exit status, which is a failure if a node was unreachable.
int print_inventory(const Invocation& invocation, const ClusterContext& context,
                    const set_aside::Inventory& inventory, const std::string& text) {
  if (invocation.json) {
    print_json(
        command_json(invocation, context.config.cluster, set_aside::inventory_fields, inventory));
  } else {
    print(text);
    for (const std::string& error : inventory.unreachable)
      print_stderr("skep: a node was not checked: " + sanitize(error) + "\n");
  }
  return static_cast<int>(inventory.unreachable.empty() ? Exit::Success : Exit::Failed);
}

/// Returns a line for each condition in the ledger. They concern the whole cluster, so with the
/// name of a node they are acknowledged only if that node's data differs.
Result<std::string> describe_recorded_conditions(const ClusterContext& context,
                                                 const std::string& node) {
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  const ClusterState state = read_cluster_state(*ledger);
  std::string text;
  if (!node.empty() && !has_odd_data(state, context.node(node)->name)) return text;
  if (const auto tables = state.find(fact::kDifferingTables))
    text = "Acknowledged: members hold different data in " + *tables + ". It was not repaired.\n";
  for (const auto& [reason, message] : state.facts.all(fact::kLatchedCondition))
    text += "Acknowledged: " + sanitize(message) + ".\n";
  return text;
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const AcknowledgeOptions& options) {
  ASSIGN_OR_RETURN(auto found, set_aside::list_copies(context, options.node));
  auto text = describe_recorded_conditions(context, options.node);
  if (!text) return text.error();
  if (!text->empty()) {
    ASSIGN_OR_RETURN(const auto result, run_change(invocation, context, RecordRequest{}));
    if (result.view.error) return *result.view.error;
  }

  std::erase_if(found.copies, [](const auto& copy) { return !copy.needs_acknowledgement; });
  for (set_aside::Copy& copy : found.copies) {
    RETURN_IF_ERROR(set_aside::acknowledge_copy(context, copy));
    copy.needs_acknowledgement = false;
    *text += "Acknowledged: " + copy.name + " on " + copy.machine.node.value +
             ". It is kept until you run `skep set-aside delete`.\n";
  }
  if (text->empty()) *text = "Nothing to acknowledge. Other conditions end with their cause.\n";
  return print_inventory(invocation, context, found, *text);
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const SetAsideListOptions& options) {
  ASSIGN_OR_RETURN(const auto found, set_aside::list_copies(context, options.node));
  return print_inventory(invocation, context, found, copies_text(found.copies));
}

Result<int> execute(const Invocation&, const ClusterContext& context,
                    const SetAsideExportOptions& options) {
  if (stdout_is_terminal()) {
    return Error{Code::Invalid,
                 "the export goes to standard output. Redirect it to a file or a pipe"};
  }
  ASSIGN_OR_RETURN(const auto copy, set_aside::find_copy(context, options.node, options.name));
  const auto argv = options.tar ? set_aside::tar_argv(copy)
                                : set_aside::dump_argv(copy, options.database, options.tables);
  print_stderr("Exporting " + copy.path + " of " + options.node + ". It is not changed.\n");
  return exec_ssh(context, copy.machine, false, root_command(copy.machine, argv));
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const SetAsideDeleteOptions& options) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto copy, set_aside::find_copy(context, options.node, options.name));
  // --yes is not enough, because this destroys data.
  const std::string subject = copy.path + " on " + options.node;
  const std::string phrase = "delete " + copy.name;
  if (!confirm_phrase(options.confirm,
                      "This permanently deletes " + subject + ". It may hold unique rows.", phrase))
    return not_confirmed(cluster, "--confirm \"" + phrase + "\"", options.confirm);
  // This is not a task of the agent, because it must also work while the cluster is stopped.
  const CommandParams params{.title = "Delete " + subject, .frees_space = true};
  RETURN_IF_ERROR(run_as_operation(invocation, context, params, [&](CommandOperation&) {
    return set_aside::delete_copy(context, copy);
  }));
  return print_inventory(invocation, context, {.copies = {copy}}, "Deleted " + subject + ".\n");
}

}  // namespace skep::coordinator
