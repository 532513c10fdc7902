// skep recover: restarts the cluster after a full outage.

#include "coordinator/cli/render/changes/recover.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/strings.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/render/changes/summary.h"
#include "coordinator/cli/render/status/status.h"
#include "coordinator/cli/terminal.h"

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

int run_command(const Invocation& invocation, const RecoverOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  const auto excluded = context.machines(options.missing);
  if (!excluded) return fail(invocation, cluster, excluded.error());
  const auto assume_off = context.machines(options.assume_off);
  if (!assume_off) return fail(invocation, cluster, assume_off.error());
  const auto observed = read_view(context);
  if (!observed) return fail(invocation, cluster, observed.error());
  const View before = sanitize_view(*observed);
  const std::vector<NodeId>& missing = *excluded;
  if (options.dry_run) {
    if (invocation.json) {
      print_json(recover_json(before, missing, false, 0));
    } else {
      print(recover_table(before, missing, result_style(invocation)) + "\nNothing was changed.\n");
    }
    return 0;
  }
  if (!invocation.json)
    print_stderr(recover_table(before, missing, progress_style(invocation)) + "\n");
  if (!confirm_recovery(invocation, options, cluster)) {
    return refuse_unconfirmed(invocation, cluster, "--yes");
  }
  const Request request = RecoverRequest{
      .lose_after = options.lose_after, .missing = missing, .assume_off = *assume_off};
  const auto result = run_change(invocation, context, request);
  if (const int* status = std::get_if<int>(&result)) return *status;
  const ChangeResult& changed = std::get<ChangeResult>(result);
  const View& view = changed.view;
  const int exit_code = exit_status(view, are_remaining_nodes_serving(view, missing));
  if (invocation.json) {
    print_json(recover_json(view, missing, exit_code == 0, exit_code));
  } else {
    print(recover_summary_text(view, result_style(invocation), retry_command(invocation),
                               changed.via_service));
  }
  return exit_code;
}

}  // namespace skep::coordinator
