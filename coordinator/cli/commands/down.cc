// skep down [--purge] [--wipe-data]: stops the database in order and takes the layers off.

#include <nlohmann/json.hpp>

#include "common/reason.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/render/summary.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {
namespace {

/// Data goes only with a sentence of its own, or its own explicit flag: --yes is not enough.
bool confirm_wipe(const DownOptions& options, const std::string& cluster) {
  if (*options.wipe_data == cluster) return true;
  return options.wipe_data->empty() &&
         prompt_for_phrase("This removes every row of " + cluster + " on every node.",
               "wipe the data of " + cluster);
}

}  // namespace

int run_command(const Invocation& invocation, const DownOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  if (options.wipe_data && !confirm_wipe(options, cluster)) {
    return refuse(invocation, cluster, Reason::ConfirmationRequired,
                  "the data stays: its removal wants the sentence \"wipe the data of " + cluster +
                      "\" typed, or --wipe-data=" + cluster + "; nothing was changed");
  }
  if (!invocation.yes && !options.wipe_data &&
      !prompt_for_phrase("This stops the database on every node and takes its layers off; the data stays.",
             cluster)) {
    return refuse(invocation, cluster, Reason::ConfirmationRequired,
                  "not confirmed; nothing was changed", {retry_command(invocation) + " --yes"});
  }
  const Request request{
      .kind = OperationKind::Down, .purge = options.purge, .wipe_data = options.wipe_data.has_value()};
  const auto result = run_change(invocation, context, request);
  if (const int* status = std::get_if<int>(&result)) return *status;
  const ChangeResult& changed = std::get<ChangeResult>(result);
  const int exit_code = exit_status(changed.view, changed.view.down);
  const DownSummary summary{.last_stopped = changed.last_stopped, .purged = request.purge, .wiped = request.wipe_data};
  if (invocation.json) {
    print_json(down_json(changed.view, summary, exit_code));
  } else {
    print(down_summary_text(changed.view, summary, result_style(invocation), retry_command(invocation)));
  }
  return exit_code;
}

}  // namespace skep::coordinator
