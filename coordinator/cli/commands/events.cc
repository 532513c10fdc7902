// skep events: lists recent events from the ledger.

#include <nlohmann/json.hpp>

#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/render/lists.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/ledger.h"

namespace skep::coordinator {

int run_command(const Invocation& invocation, const EventsOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  if (!options.node.empty()) {
    if (const auto known = context.node(options.node); !known) {
      return fail(invocation, context.config.cluster, known.error());
    }
  }
  const std::size_t last = std::min(options.lines, kMaxEventsPerResponse);
  const auto events = read_events(context, NodeId(options.node), last);
  if (!events) return fail(invocation, context.config.cluster, events.error());
  if (invocation.json) {
    print_json(events_json(context.config.cluster, SystemClock().now().utc, *events));
  } else {
    print(events_text(*events));
  }
  return 0;
}

}  // namespace skep::coordinator
