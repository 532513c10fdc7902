// skep recover: restarts the cluster after a full outage.

#include "coordinator/render/changes/recover.h"

#include <algorithm>

#include "common/strings.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/edits.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/render/changes/summary.h"
#include "coordinator/render/status/status.h"

namespace skep::coordinator {
namespace {

bool are_remaining_nodes_serving(const View& view, const std::vector<NodeId>& missing) {
  return std::ranges::all_of(view.nodes, [&](const NodeView& node) {
    return std::ranges::find(missing, node.name) != missing.end() ||
           node.listing == Listing::Replacement || node.maintenance == Maintenance::Leaving ||
           (node.condition == NodeCondition::None && node.stage == protocol::Stage::Serving);
  });
}

bool confirm_recovery(const Invocation& invocation, const RecoverOptions& options,
                      const std::string& cluster) {
  if (invocation.yes) return true;
  std::string suffix = options.missing.empty() ? "" : " without " + join(options.missing, " ");
  if (options.lose_after) suffix += " losing all after " + std::to_string(*options.lose_after);
  return prompt_for_phrase(
      "This stops all non-Primary members and bootstraps from the highest seqno.\n"
      "Skep refuses to discard transactions that it has seen committed, except with --lose-after.",
      "recover " + cluster + suffix);
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const RecoverOptions& options) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto missing, context.machines(options.missing));
  ASSIGN_OR_RETURN(const auto assume_off, context.machines(options.assume_off));
  ASSIGN_OR_RETURN(const auto observed, read_view(context));
  const View before = sanitize_view(observed);
  // A setting may be what keeps the members from starting, so a recovery applies the edits.
  if (const std::string edits = edits_text(invocation, context, observed); !edits.empty())
    print_stderr(edits + "Warning: the recovered members will run with these settings.\n\n");
  if (options.dry_run) {
    return print_result(
        invocation, render_json(recover_fields, before, missing, false, 0),
        recover_table(before, missing, result_style(invocation)) + "\nNothing was changed.\n");
  }
  if (!invocation.json)
    print_stderr(recover_table(before, missing, progress_style(invocation)) + "\n");
  if (!confirm_recovery(invocation, options, cluster)) {
    return not_confirmed(cluster, "--yes");
  }
  const Request request = RecoverRequest{
      .lose_after = options.lose_after, .missing = missing, .assume_off = assume_off};
  ASSIGN_OR_RETURN(const auto changed, run_change(invocation, context, request));
  const View& view = changed.view;
  const int exit_code = exit_status(view, are_remaining_nodes_serving(view, missing));
  return print_result(invocation,
                      render_json(recover_fields, view, missing, exit_code == 0, exit_code),
                      recover_summary_text(view, result_style(invocation),
                                           retry_command(invocation), changed.via_service),
                      exit_code);
}

}  // namespace skep::coordinator
