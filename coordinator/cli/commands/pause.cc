// skep pause and resume: put nodes into maintenance mode, and take them out of it.

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/edits.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/render/status/status.h"

namespace skep::coordinator {
namespace {

Result<std::vector<NodeId>> select_nodes(const Invocation& invocation,
                                         const ClusterContext& context,
                                         const NodeSelection& selection) {
  const std::string command = "skep " + invocation.command;
  const std::vector<std::string> fix{command + " NODE", command + " --all"};
  if (selection.all == !selection.names.empty())
    return with_fix({Code::Invalid, "`" + command + "` requires either node names or --all"}, fix);
  if (!selection.all) return with_fix(context.machines(selection.names), fix);
  std::vector<NodeId> nodes;
  for (const NodeConfig& node : context.roster) nodes.push_back(node.name);
  return nodes;
}

std::string paused_text(const std::vector<NodeId>& nodes) {
  const std::string names = join_names(nodes);
  return "Paused " + names +
         ".\n"
         "Skep monitors a paused node, but does not restart, repair, upgrade or alert on it.\n"
         "While a paused node is not serving, Skep disrupts no other node.\n" +
         next_steps({"skep resume " + names});
}

/// Shows the edits of skep.yaml. Returns its context if the operator wants them applied now.
///
/// Only an answer at the prompt does that. A script that ends some maintenance with --yes has not
/// agreed to whatever somebody has typed into the file since.
std::optional<ClusterContext> ask_about_edits(const Invocation& invocation) {
  auto current = load_context(invocation.config);
  if (current && is_applied(*current) && current->config.option_file.empty()) return std::nullopt;
  const auto view = current ? read_view(*current) : Result<View>(current.error());
  if (!view) {
    print_stderr("skep: " + view.error().message + "\n" + kEditsNotAppliedWarning);
    return std::nullopt;
  }
  const std::string edits = edits_text(invocation, *current, *view);
  if (edits.empty()) return std::nullopt;
  print_stderr(edits);
  const std::string answer =
      invocation.yes ? "" : to_lower(trim(prompt_line("Apply them now? [y/N] ")));
  if (answer == "y" || answer == "yes") return *std::move(current);
  print_stderr(kEditsNotAppliedWarning);
  return std::nullopt;
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const PauseOptions& options) {
  ASSIGN_OR_RETURN(const auto nodes, select_nodes(invocation, context, options.nodes));
  ASSIGN_OR_RETURN(const auto result,
                   run_change(invocation, context, PauseRequest{.nodes = nodes}));
  const View& view = result.view;
  if (view.error) return with_fix(*view.error, {"skep status"});
  return print_result(invocation, render_json(status_fields, view), paused_text(nodes),
                      exit_status(view, true));
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const ResumeOptions& options) {
  ASSIGN_OR_RETURN(const auto nodes, select_nodes(invocation, context, options.nodes));
  if (!has_ledger(context))
    return refusal(Reason::ClusterNotCreated, "the cluster has not been created yet",
                   {.fix = {"skep up"}});
  const std::optional<ClusterContext> edited = ask_about_edits(invocation);
  ASSIGN_OR_RETURN(const auto result,
                   run_change(invocation, edited.value_or(context),
                              UpRequest{.resume = nodes, .keeps_config = !edited}));
  return print_up_result(invocation, result);
}

}  // namespace skep::coordinator
