#include "coordinator/policy/maintenance/wipe.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/storage.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/policy/maintenance/permit.h"

namespace skep::coordinator {

Result<void> check_can_wipe(const PolicyInput& input, const NodeState& node) {
  const std::string& name = node.name.value;
  const auto refuse = [&](const std::string& obstacle, std::vector<std::string> fix) {
    return refusal(Reason::CannotEncryptDisk,
                   "cannot encrypt the disk of " + name + ": " + obstacle,
                   {.cause = "The disk is erased first, and then filled from the other nodes.",
                    .fix = std::move(fix)});
  };
  const std::string replace = "skep replace " + name + "  # its new machine gets an encrypted disk";
  const auto& nodes = input.fleet.nodes;
  if (!node.arbitrator && std::ranges::count(nodes, false, &NodeState::arbitrator) < 2)
    return refuse("it has the only copy of the data", {replace});
  if (node.server && count_servers(nodes) < 3)
    return refuse("the swarm cannot do without it in a cluster of two", {replace});
  if (node.health && !node.health->set_aside.empty()) {
    return refuse("it holds data that was set aside",
                  {"skep set-aside list  # export what you need, then delete it"});
  }
  if (const std::string& tables = input.state.get(fact::kDifferingTables); !tables.empty())
    return refuse("members hold different data in " + tables, {"skep why"});
  for (const NodeState& other : nodes) {
    if (&other == &node) continue;
    const std::string why = "skep why " + other.name.value;
    if (!is_known_serving(input, other)) return refuse(other.name.value + " is not serving", {why});
    if (input.state.has(fact::kCorruptTable.of(other.name)))
      return refuse(other.name.value + " has corrupt data", {why});
  }
  return {};
}

}  // namespace skep::coordinator
