#include "tests/sim/end_state.h"

#include <algorithm>
#include <set>

#include "coordinator/model/nodes/servers.h"
#include "tests/sim/accounts.h"
#include "tests/sim/world.h"

namespace skep::sim {
namespace {

std::string describe_count(const char* what, std::size_t actual, std::size_t expected) {
  if (actual == expected) return "";
  return std::to_string(actual) + " " + what + " instead of " + std::to_string(expected) + ". ";
}

std::string describe_unrestored_member(const World& world, bool keeps_data) {
  const GaleraModel& galera = world.datacenter.cluster.galera;
  for (const auto& [node, machine] : world.datacenter.machines()) {
    if (!galera.is_synced(node)) continue;
    if (galera.is_replaced(galera.data(node).innodb_position().uuid))
      return node.value + " still serves the old data";
    const Epoch epoch = world.coordinator.ledger().get(coordinator::fact::kRestoreEpoch);
    const bool has_old_data =
        machine->has_file_from_before_restore("ibdata1") ||
        machine->file("/opt/mysql/replaced." + std::to_string(epoch) + "/ibdata1");
    if (has_old_data != keeps_data)
      return node.value + (keeps_data ? " has not kept its old data" : " has kept its old data");
  }
  return world.has_primary() ? "" : "no member serves the restored data";
}

}  // namespace

MachineHistories machine_histories(const World& world) {
  MachineHistories histories;
  for (const NodeId& node : world.datacenter.existing()) {
    const SimMachine& machine = *world.datacenter.machines().at(node);
    histories[node] = {machine.id(), machine.boot_count(), machine.member_starts().count,
                       world.datacenter.cluster.galera.is_synced(node)};
  }
  return histories;
}

std::string describe_wrong_impact(const World& world, const MachineHistories& before,
                                  Impact impact) {
  if (impact == Impact::RestoresAll || impact == Impact::DiscardsAll)
    return describe_unrestored_member(world, impact == Impact::RestoresAll);
  MachineHistories after = machine_histories(world);
  std::size_t destroyed = 0;
  std::size_t members = 0;
  std::size_t restarted = 0;
  std::size_t reboots = 0;
  for (const auto& [node, old] : before) {
    const MachineHistory& now = after[node];
    if (now.id != old.id) ++destroyed;
    if (now.id != old.id || !old.synced) continue;
    ++members;
    if (now.member_starts != old.member_starts) ++restarted;
    reboots += (now.boots - old.boots) / 2;  // The count also rises when the power goes off.
  }
  for (const auto& [node, machine] : world.datacenter.machines()) {
    if (machine->erasure_count() != (impact == Impact::RebuildsAll ? 1 : 0))
      return node.value + " erased Docker " + std::to_string(machine->erasure_count()) + " times";
  }
  using enum Impact;
  const bool restarts_all = impact == RestartsAll || impact == RebootsAll || impact == RebuildsAll;
  return describe_count(
             "machines were destroyed", destroyed,
             impact == DestroysAll ? before.size() : std::size_t{impact == DestroysOne}) +
         describe_count("members were restarted", restarted,
                        restarts_all ? members : std::size_t{impact == RestartsOne}) +
         describe_count("reboots happened", reboots, impact == RebootsAll ? members : 0);
}

std::string describe_config_mismatch(const World& world) {
  const coordinator::Config& config = world.config.intended;
  const Cluster& cluster = world.datacenter.cluster;
  std::set<std::string> variants;
  std::size_t voters = 0;
  std::size_t managers = 0;
  for (const auto& [node, machine] : world.datacenter.machines()) {
    if (machine->file("/opt/mysql/staged/ibdata1")) return node.value + " has a staged copy left";
    if (cluster.consul.is_voter(node)) ++voters;
    if (machine->is_manager()) ++managers;
    if (!cluster.galera.is_synced(node)) continue;
    const SimMachine::MemberStarts& started = machine->member_starts();
    if (!started.image.ends_with(config.galera.image)) return node.value + " runs " + started.image;
    variants.insert(started.settings);
    const std::string file = machine->file(std::string(agent::database::kConfigPath)).value_or("");
    for (const std::string& setting : config.galera.settings) {
      if (file.find(setting) == std::string::npos) return node.value + " lacks " + setting;
    }
  }
  const std::size_t nodes = config.nodes.size();
  const std::size_t servers = coordinator::server_count(nodes, config.max_servers);
  return describe_account_mismatch(config, world.coordinator.ledger().facts(),
                                   cluster.galera.primary_tables()->accounts) +
         describe_count("variants of the settings are in use", variants.size(), 1) +
         describe_count("machines exist", world.datacenter.existing().size(), nodes) +
         describe_count("Consul servers vote", voters, servers) +
         describe_count("swarm managers vote", managers,
                        world.coordinator.has_classic_swarm() ? 0 : servers);
}

}  // namespace skep::sim
