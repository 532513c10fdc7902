// skep down: stops MariaDB cleanly, then Consul, the swarm and Docker.

#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/render/changes/summary.h"

namespace skep::coordinator {
namespace {

/// --yes is not enough, because this destroys data.
bool confirm_wipe(const DownOptions& options, const std::string& cluster) {
  if (*options.wipe_data == cluster) return true;
  return options.wipe_data->empty() &&
         prompt_for_phrase("This permanently deletes all data of " + cluster +
                               " on every node, except copies that are set aside.",
                           "wipe the data of " + cluster);
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const DownOptions& options) {
  const std::string& cluster = context.config.cluster;
  if (options.wipe_data && !confirm_wipe(options, cluster)) {
    return not_confirmed(cluster, "--wipe-data=" + cluster, options.wipe_data);
  }
  if (!invocation.yes && !options.wipe_data &&
      !prompt_for_phrase("This stops MariaDB, Consul and Docker on every node. The data is kept.",
                         cluster)) {
    return not_confirmed(cluster, "--yes");
  }
  const DownRequest request{.purge = options.purge, .wipe_data = options.wipe_data.has_value()};
  ASSIGN_OR_RETURN(const auto changed, run_change(invocation, context, request));
  const int exit_code = exit_status(changed.view, changed.view.down);
  const DownSummary summary{
      .last_stopped = changed.last_stopped, .purged = request.purge, .wiped = request.wipe_data};
  return print_result(
      invocation, render_json(down_fields, changed.view, summary, exit_code),
      down_summary_text(changed.view, summary, result_style(invocation), retry_command(invocation)),
      exit_code);
}

}  // namespace skep::coordinator
