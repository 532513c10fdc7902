#include "coordinator/import/live/destination.h"

#include <algorithm>

#include "coordinator/cluster/state_directory.h"
#include "coordinator/remote/commands.h"

namespace skep::coordinator::live_import {
namespace {

Member import_member(const ClusterContext& context, const std::vector<Machine>& machines,
                     const NodeId& node) {
  const auto machine = std::ranges::find(machines, node, &Machine::node);
  return {node, in_member_container(context, machine == machines.end() ? Machine{} : *machine)};
}

bool is_switching_to_seed(const View& view) {
  return std::ranges::any_of(view.operations, [](const OperationView& operation) {
    const auto* restore = std::get_if<RestoreParams>(&operation.params);
    return restore != nullptr && restore->received && !is_final(operation.state);
  });
}

}  // namespace

Result<Destination> find_destination(const ClusterContext& context, const View& view) {
  ASSIGN_OR_RETURN(const auto machines, find_machines(context));
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  Destination destination{
      .state_uuid = view.state_uuid,
      .server = view.server_settings.value_or(protocol::ServerSettings{}),
      .site = static_cast<protocol::SiteNumber>(ledger->facts().get(fact::kSiteNumber))};
  auto found = find_writer(context, view);
  if (!found && is_switching_to_seed(view)) {
    found.error().explanation.fix = {"skep operation resume  # finishes the switch to the seed",
                                     "Then repeat `skep import --from URL`."};
  }
  ASSIGN_OR_RETURN(destination.writer, std::move(found));
  const NodeId writer = destination.writer.node;
  destination.members.push_back(import_member(context, machines, writer));
  for (const NodeConfig& node : context.roster) {
    if (node.role != NodeRole::Arbitrator && node.name != writer)
      destination.members.push_back(import_member(context, machines, node.name));
  }
  for (const auto& user : context.config.accounts.spec.users)
    destination.declared_users.insert(user.name);
  for (const NodeView& node : view.nodes) {
    if (node.arbitrator || !node.health || !node.health->volumes.contains("mysql")) continue;
    destination.free_space[node.name] = node.health->volumes.at("mysql").available();
  }
  return destination;
}

}  // namespace skep::coordinator::live_import
