#include "tests/sim/manual_repair.h"

#include "common/reasons/galera.h"
#include "common/reasons/host.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "tests/sim/random_config.h"

namespace skep::sim {
namespace {

void repair_machine(World& world, SimMachine& machine, ReasonCode reason) {
  const GaleraModel& galera = world.datacenter.cluster.galera;
  const Position position = galera.data(machine.node()).innodb_position();
  const bool never_used =
      position.usable() && galera.acknowledged().empty() && world.coordinator.has_current_ledger();
  switch (reason) {
    case Reason::ExcludedNodeAhead:
    case Reason::HistoriesDiverged:
    case Reason::DataAheadOfCluster:
    case Reason::NoDonorOfSeries:
      return machine.set_data_aside();
    case Reason::UnknownData:
      if (never_used) return machine.set_data_aside();
      [[fallthrough]];
    case Reason::DataUuidMismatch:
    case Reason::MemberUuidMismatch:
    case Reason::DataWithoutGaleraState:
    case Reason::BootstrapRefused:
      if (position.uuid == kForeignUuid) machine.set_data_aside();
      return;
    case Reason::MemberBlocksDockerRestart:
      machine.kill_frozen_member();
      return machine.shut_member_down();
    default:
      return;
  }
}

void fix_quirk_of(World& world, const NodeId& node, ReasonCode reason) {
  if (!world.datacenter.existing().contains(node)) return;
  SimMachine& machine = world.datacenter.machine(node);
  if (!machine.needs_operator()) return;
  machine.fix_quirk(reason);
  if (const std::string& disk = machine.host().configured_disk; !disk.empty())
    world.config.set_disk(node, disk);
}

}  // namespace

NodeId blamed_node(const World& world, const coordinator::View& view) {
  if (!view.failed_node.empty()) return NodeId(view.failed_node);
  for (const coordinator::NodeView& node : view.nodes) {
    if (node.why.reason == view.error->reason) return node.name;
  }
  const coordinator::Operation* operation = world.coordinator.current_operation();
  if (operation == nullptr) return {};
  const NodeId& node = operation->steps[operation->current].node;
  if (!operation->obstacle) return node;
  // If another node blocks the step, the message begins with its name.
  const std::string& message = operation->obstacle->message;
  const NodeId named(message.substr(0, message.find_first_of(": ")));
  return world.datacenter.existing().contains(named) ? named : node;
}

void repair_by_hand(World& world, const coordinator::View& view) {
  const ReasonCode reason = view.error->reason;
  if (reason == Reason::SettingsRejected || reason == Reason::SettingsRolledBack)
    world.config.correct_server_settings();
  if (view.error->code != Code::Refused) return;
  if (reason == Reason::BtrfsUnsupported)
    world.config.intended.disk.file_system = protocol::FileSystem::Xfs;
  if (reason == Reason::NoDonorOfSeries) world.datacenter.cluster.galera.use_large_cache();
  if (reason == Reason::InconsistentDataSetAside) {
    for (const auto& [name, machine] : world.datacenter.machines())
      machine->delete_set_aside_data();
  }
  const NodeId node = blamed_node(world, view);
  if (world.datacenter.existing().contains(node))
    repair_machine(world, world.datacenter.machine(node), reason);
}

void fix_reported_quirks(World& world, const coordinator::View& view) {
  if (view.error) fix_quirk_of(world, blamed_node(world, view), view.error->reason);
  for (const coordinator::NodeView& node : view.nodes)
    fix_quirk_of(world, node.name, node.why.reason);
}

}  // namespace skep::sim
