// skep events: lists recent events from the ledger.

#include <algorithm>

#include "common/machine_name.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/render/lists.h"

namespace skep::coordinator {
namespace {

/// A node's name selects the events of all machines that the node has had.
Result<std::vector<LedgerEvent>> read_node_events(const ClusterContext& context, const NodeId& name,
                                                  std::size_t last) {
  ASSIGN_OR_RETURN(const auto current, context.node(configured_name(name).value));
  if (name != configured_name(name)) return read_events(context, name, last);
  const std::uint32_t next_generation = machine_generation(current.name) + 1;
  std::vector<LedgerEvent> all;
  for (NodeId machine = name; machine_generation(machine) <= next_generation;
       machine = successor_name(machine)) {
    ASSIGN_OR_RETURN(const auto events, read_events(context, machine, last));
    all.insert(all.end(), events.begin(), events.end());
  }
  std::ranges::sort(all, {}, &LedgerEvent::number);
  all.erase(all.begin(), all.end() - static_cast<std::ptrdiff_t>(std::min(last, all.size())));
  return all;
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const EventsOptions& options) {
  const std::size_t last = std::min(options.lines, kMaxEventsPerResponse);
  ASSIGN_OR_RETURN(const auto events, options.node.empty()
                                          ? read_events(context, {}, last)
                                          : read_node_events(context, NodeId(options.node), last));
  return print_result(invocation,
                      command_json(invocation, context.config.cluster, events_fields, events),
                      events_text(events));
}

}  // namespace skep::coordinator
