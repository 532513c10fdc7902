// skep acknowledge: clears the critical conditions that only wait for the operator's attention.

#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/set_aside/copies.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/policy/recovery/data_differences.h"

namespace skep::coordinator {
namespace {

/// Returns a line for each condition in the ledger. They concern the whole cluster, so with the
/// name of a node they are acknowledged only if that node's data differs.
Result<std::string> describe_recorded_conditions(const ClusterContext& context,
                                                 const std::string& node) {
  ASSIGN_OR_RETURN(const auto ledger, open_ledger_or_empty(context));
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
  }

  std::erase_if(found.copies, [](const auto& copy) { return !copy.needs_acknowledgement; });
  for (set_aside::Copy& copy : found.copies) {
    RETURN_IF_ERROR(set_aside::acknowledge_copy(context, copy));
    copy.needs_acknowledgement = false;
    *text += "Acknowledged: " + copy.name + " on " + copy.machine.node.value +
             ". It is kept until you run `skep set-aside delete`.\n";
  }
  if (text->empty()) *text = "Nothing to acknowledge. Other conditions end with their cause.\n";
  return set_aside::print_inventory(invocation, context, found, *text);
}

}  // namespace skep::coordinator
