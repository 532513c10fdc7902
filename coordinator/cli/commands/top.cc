// skep top: shows the load on each member and the longest-running statements.

#include "coordinator/cli/render/status/top.h"

#include <nlohmann/json.hpp>

#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/live_screen.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {

int run_command(const Invocation& invocation, const TopOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  if (!options.once && can_show_live(invocation)) {
    const auto shown = show_live(invocation, context, top_text);
    return shown ? 0 : fail(invocation, context.config.cluster, shown.error());
  }
  const auto observed = read_view(context);
  if (!observed) return fail(invocation, context.config.cluster, observed.error());
  const View view = sanitize_view(*observed);
  if (invocation.json) {
    print_json(top_json(view));
  } else {
    print(top_text(view, result_style(invocation)));
  }
  return 0;
}

}  // namespace skep::coordinator
