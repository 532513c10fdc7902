// skep set-aside list, export and delete: manage the copies of old data on the nodes.

#include "protocol/report/set_aside.h"

#include "common/machine_name.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/set_aside/copies.h"
#include "coordinator/cli/commands/set_aside/export.h"
#include "coordinator/cli/nodes/remote.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {
namespace {

std::string describe_origin(const set_aside::Copy& copy) {
  if (copy.name.starts_with(protocol::kResyncedPrefix)) return "skep resync";
  if (copy.name.starts_with(protocol::kBeforeRestorePrefix)) return "skep restore";
  if (copy.name.starts_with(protocol::kReplacedPrefix)) return "outage recovery";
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

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const SetAsideListOptions& options) {
  ASSIGN_OR_RETURN(const auto found, set_aside::list_copies(context, options.node));
  return set_aside::print_inventory(invocation, context, found, copies_text(found.copies));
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
  return set_aside::print_inventory(invocation, context, {.copies = {copy}},
                                    "Deleted " + subject + ".\n");
}

}  // namespace skep::coordinator
