// skep down: stops MariaDB cleanly, then Consul, the swarm and Docker.

#include <nlohmann/json.hpp>

#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/render/changes/summary.h"
#include "coordinator/cli/terminal.h"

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

int run_command(const Invocation& invocation, const DownOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  if (options.wipe_data && !confirm_wipe(options, cluster)) {
    return refuse_unconfirmed(invocation, cluster, "--wipe-data=" + cluster, options.wipe_data);
  }
  if (!invocation.yes && !options.wipe_data &&
      !prompt_for_phrase("This stops MariaDB, Consul and Docker on every node. The data is kept.",
                         cluster)) {
    return refuse_unconfirmed(invocation, cluster, "--yes");
  }
  const DownRequest request{.purge = options.purge, .wipe_data = options.wipe_data.has_value()};
  const auto result = run_change(invocation, context, request);
  if (const int* status = std::get_if<int>(&result)) return *status;
  const ChangeResult& changed = std::get<ChangeResult>(result);
  const int exit_code = exit_status(changed.view, changed.view.down);
  const DownSummary summary{
      .last_stopped = changed.last_stopped, .purged = request.purge, .wiped = request.wipe_data};
  if (invocation.json) {
    print_json(down_json(changed.view, summary, exit_code));
  } else {
    print(down_summary_text(changed.view, summary, result_style(invocation),
                            retry_command(invocation)));
  }
  return exit_code;
}

}  // namespace skep::coordinator
