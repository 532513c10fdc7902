// skep top: shows the load on each member and the longest-running statements.

#include "coordinator/render/status/top.h"

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/live_screen.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/embedded/cluster_reader.h"

namespace skep::coordinator {

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const TopOptions& options) {
  if (!options.once && can_show_live(invocation)) {
    RETURN_IF_ERROR(show_live(invocation, context, top_text));
    return 0;
  }
  ASSIGN_OR_RETURN(const auto observed, read_view(context));
  const View view = sanitize_view(observed);
  return print_result(invocation, render_json(top_fields, view),
                      top_text(view, result_style(invocation)));
}

}  // namespace skep::coordinator
