// skep status: shows the health of the cluster and its nodes.

#include "coordinator/cli/render/status/status.h"

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/live_screen.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {
namespace {

int status_exit_code(const StatusOptions& options, const View& view) {
  const bool healthy = is_healthy_in_maintenance(view) ||
                       (is_fully_serving(view) && view.verdict.severity != Severity::Critical);
  return static_cast<int>(options.exit_code && !healthy ? Exit::CheckFailed : Exit::Success);
}

int watch_status(const Invocation& invocation, const StatusOptions& options,
                 const ClusterContext& context) {
  // An interrupt before the first view must not report a healthy cluster.
  int status = static_cast<int>(options.exit_code ? Exit::Interrupted : Exit::Success);
  if (can_show_live(invocation)) {
    const auto last = show_live(invocation, context, status_text);
    if (!last) return fail(invocation, context.config.cluster, last.error());
    return *last ? status_exit_code(options, **last) : status;
  }
  catch_interrupts();
  const auto watched = watch_view(context, [&](const View& observed) {
    const View view = sanitize_view(observed);
    status = status_exit_code(options, view);
    if (invocation.json) return print(dump_json(status_json(view)) + "\n");
    return print(status_text(view, result_style(invocation)) + "\n");
  });
  if (watched || interrupted()) return status;
  return fail(invocation, context.config.cluster, watched.error());
}

}  // namespace

int run_command(const Invocation& invocation, const StatusOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  if (options.watch) return watch_status(invocation, options, context);
  const auto observed = read_view(context);
  if (!observed) return fail(invocation, context.config.cluster, observed.error());
  const View view = sanitize_view(*observed);
  if (invocation.json) {
    print_json(status_json(view));
  } else {
    print(status_text(view, result_style(invocation)));
  }
  return status_exit_code(options, view);
}

}  // namespace skep::coordinator
