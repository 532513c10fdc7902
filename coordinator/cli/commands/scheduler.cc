// skep scheduler: lists the scheduled events, and enables those that an import or restore has held.

#include "coordinator/cli/commands/scheduler.h"

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/replica/site_state.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/remote/commands.h"
#include "coordinator/remote/scheduler.h"
#include "protocol/mariadb/events.h"

namespace skep::coordinator {

void print_held_events(const ClusterContext& context) {
  const auto view = read_view(context);
  if (!view) return;
  const auto writer = find_writer(context, *view);
  if (!writer) return;
  if (const auto events = list_events(in_member_container(context, *writer)))
    print_stderr(held_events_text(*events));
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const SchedulerOptions& options) {
  if (options.enable) RETURN_IF_ERROR(require_writable_site(context, "enable events"));
  ASSIGN_OR_RETURN(const auto view, read_view(context));
  ASSIGN_OR_RETURN(const auto machine, find_writer(context, view));
  const InContainer writer = in_member_container(context, machine);
  ASSIGN_OR_RETURN(auto events, list_events(writer));
  if (options.enable) {
    ASSIGN_OR_RETURN(const auto enabled, enable_held_events(writer, events, options.names));
    print_stderr("Enabled " + plural(enabled, "held event") + ".\n");
    ASSIGN_OR_RETURN(events, list_events(writer));
  }
  if (invocation.json) {
    print_json(render_json(scheduler_fields, view, events));
    return 0;
  }
  const bool wanted = protocol::wants_event_scheduler(context.config.galera.settings);
  return print_or_fail(scheduler_text(view, wanted, events, result_style(invocation)));
}

}  // namespace skep::coordinator
