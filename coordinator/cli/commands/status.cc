// skep status: shows the health of the cluster and its nodes.

#include "coordinator/render/status/status.h"

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/live_screen.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/embedded/cluster_reader.h"

namespace skep::coordinator {
namespace {

int status_exit_code(const StatusOptions& options, const View& view) {
  const bool serves = is_healthy_in_maintenance(view) ||
                      (is_fully_serving(view) && view.verdict.severity != Severity::Critical);
  const bool healthy = serves && has_settled_role(view);
  return static_cast<int>(options.exit_code && !healthy ? Exit::CheckFailed : Exit::Success);
}

Result<int> watch_status(const Invocation& invocation, const StatusOptions& options,
                         const ClusterContext& context) {
  // An interrupt before the first view must not report a healthy cluster.
  int status = static_cast<int>(options.exit_code ? Exit::Interrupted : Exit::Success);
  if (can_show_live(invocation)) {
    ASSIGN_OR_RETURN(const auto last, show_live(invocation, context, status_text));
    return last ? status_exit_code(options, *last) : status;
  }
  catch_interrupts();
  const auto watched = watch_view(context, [&](const View& observed) {
    const View view = sanitize_view(observed);
    status = status_exit_code(options, view);
    if (invocation.json) return print(dump_json(render_json(status_fields, view)) + "\n");
    return print(status_text(view, result_style(invocation)) + "\n");
  });
  if (watched || interrupted()) return status;
  return watched.error();
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const StatusOptions& options) {
  if (options.watch) return watch_status(invocation, options, context);
  ASSIGN_OR_RETURN(const auto observed, read_view(context));
  const View view = sanitize_view(observed);
  return print_result(invocation, render_json(status_fields, view),
                      status_text(view, result_style(invocation)), status_exit_code(options, view));
}

}  // namespace skep::coordinator
