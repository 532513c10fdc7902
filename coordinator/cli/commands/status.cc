// skep status [--watch] [--exit-code]: every node in one table.

#include "coordinator/cli/render/status.h"

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/strings.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {
namespace {

/// What `--exit-code` asks for; without it all is well that was shown.
int status_of(const StatusOptions& options, const View& view) {
  const bool well = as_wanted(view) && view.verdict.severity != Severity::Critical;
  return static_cast<int>(options.exit_code && !well ? Exit::NotAsWanted : Exit::Done);
}

int watch_status(const Invocation& invocation, const StatusOptions& options,
                 const ClusterContext& context) {
  catch_interrupts();
  Canvas canvas;
  // Who ends it before the first picture does not know that all is well.
  int status = static_cast<int>(options.exit_code ? Exit::Interrupted : Exit::Done);
  const bool draws = !invocation.json && stdout_is_terminal() && stderr_is_terminal();
  const auto watched = watch(context, [&](const View& seen) {
    const View view = cleaned(seen);
    status = status_of(options, view);
    if (invocation.json) return print(dump_json(status_document(view)) + "\n");
    if (!draws) return print(status_text(view, result_style(invocation)) + "\n");
    canvas.draw(split_lines(status_text(view, result_style(invocation))));
    return true;
  });
  if (watched || interrupted()) return status;
  return fail(invocation, context.config.cluster, watched.error());
}

}  // namespace

int run_command(const Invocation& invocation, const StatusOptions& options) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  if (options.watch) return watch_status(invocation, options, context);
  const auto seen = look(context);
  if (!seen) return fail(invocation, context.config.cluster, seen.error());
  const View view = cleaned(*seen);
  if (invocation.json) {
    print_document(status_document(view));
  } else {
    print(status_text(view, result_style(invocation)));
  }
  return status_of(options, view);
}

}  // namespace skep::coordinator
