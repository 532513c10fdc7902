#include "tests/sim/changes.h"

#include <algorithm>
#include <utility>

#include "common/machine_name.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/policy/maintenance/removal.h"
#include "coordinator/policy/spec/server_settings.h"
#include "tests/fakes/fake_server_tools.h"
#include "tests/sim/accounts.h"
#include "tests/sim/world.h"

namespace skep::sim {
namespace {

using namespace std::chrono_literals;
using namespace coordinator;
using Command = std::optional<Request>;

constexpr std::size_t kMaxScaledNodes = 7;
constexpr std::size_t kMaxApplications = 3;

Request up() {
  return UpRequest{};
}

std::vector<NodeId> current_machines(const World& world) {
  std::vector<NodeId> machines = world.coordinator.roster(world.config.intended);
  machines.resize(world.config.intended.nodes.size());
  return machines;
}

Command restart(World& world) {
  return operate(world, RestartParams{});
}

Command update_and_reboot(World& world) {
  return operate(world, RestartParams{.reboot = true, .update_packages = true});
}

/// Returns the --lose-after that `skep replace` would suggest for a machine that is off.
std::optional<std::int64_t> suggested_loss(World& world, const NodeId& machine) {
  const auto& view = world.coordinator.final_view();
  if (!view || world.datacenter.machine(machine).is_on()) return std::nullopt;
  const auto refused = check_removal(*view, machine, /*isolated=*/true);
  return refused ? refused->lose_after : std::nullopt;
}

Command replace_machines(World& world, const std::vector<NodeId>& machines) {
  ReplaceParams params{.nodes = machines, .lose_after = suggested_loss(world, machines.front())};
  OrderApproval approval;
  for (const NodeId& machine : machines) {
    if (world.config.uses_hosts_provider())
      params.addresses.push_back(world.config.new_host_address());
    approval[machine] = approval[successor_name(machine)] = kApprovedPrice;
    // The new machine may lack the disk that skep.yaml names.
    world.config.set_disk(machine, "");
  }
  OperateRequest request = operate(world, params);
  request.approved_orders = approval;
  return request;
}

/// Prefers a machine that is off, since most replacements are due to a failure.
Command replace_one(World& world) {
  std::vector<NodeId> off = current_machines(world);
  std::erase_if(off, [&](const NodeId& node) { return world.datacenter.machine(node).is_on(); });
  const bool picks_off = !off.empty() && world.env.rng.percent(60);
  return replace_machines(world, {world.env.rng.pick(picks_off ? off : current_machines(world))});
}

/// Cuts the power of a random machine, and returns its name. It comes back eventually, in case its
/// replacement is refused or aborted.
NodeId lose_one_machine(World& world) {
  const NodeId dead = world.env.rng.pick(current_machines(world));
  world.env.unavailable.insert(dead);
  world.datacenter.cut_power(dead);
  world.env.queue.after(150s, [&world, dead] {
    world.env.unavailable.erase(dead);
    world.datacenter.switch_on(dead);
  });
  return dead;
}

Command cut_all_power(World& world) {
  const std::vector<NodeId> machines = current_machines(world);
  for (const NodeId& machine : machines) world.datacenter.cut_power(machine);
  for (const NodeId& machine : machines) world.datacenter.switch_on(machine);
  return UpRequest{};
}

Command replace_dead(World& world) {
  return replace_machines(world, {lose_one_machine(world)});
}

Command replace_every_machine(World& world) {
  return replace_machines(world, current_machines(world));
}

Command grow(World& world) {
  if (world.config.intended.nodes.size() + 2 > kMaxScaledNodes) return std::nullopt;
  world.config.add_node();
  world.config.add_node();
  return up();
}

Command shrink_by_one(World& world) {
  if (world.config.data_nodes().size() < 3) return std::nullopt;
  world.config.remove_node(world.env.rng.pick(world.config.intended.nodes).name);
  return up();
}

Command cancel_one(World& world) {
  if (world.config.uses_hosts_provider()) return std::nullopt;
  const NodeId machine = world.env.rng.pick(current_machines(world));
  world.config.set_disk(machine, "");
  return operate(world, RemoveParams{.nodes = {machine}});
}

Command cancel_cluster(World& world) {
  if (world.config.uses_hosts_provider()) return std::nullopt;
  world.datacenter.cluster.galera.set_wiping(true);
  return operate(world, RemoveParams{.nodes = current_machines(world), .whole_cluster = true});
}

Command set_option(World& world, std::string_view option) {
  world.env.trace.log("skep.yaml", option);
  world.config.intended.galera.settings = {std::string(option)};
  return up();
}

Command set_online(World& world) {
  return set_option(world, "max_connections=" + std::to_string(200 + world.env.rng.below(800)));
}

Command set_invalid(World& world) {
  return set_option(world, fakes::kInvalidOption);
}

Command set_fatal(World& world) {
  return set_option(world, fakes::kFatalOption);
}

Command set_with_restart(World& world) {
  Bytes& pool = world.config.intended.galera.buffer_pool;
  pool = pool == mib(192) ? mib(320) : mib(192);
  return up();
}

Command upgrade_series(World& world) {
  // A stopped cluster starts with its old series first, so a mistyped image is corrected first.
  const CoordinatorProcess& skep = world.coordinator;
  if (skep.ledger().get(fact::kServerSettings).image == kMissingImage) return std::nullopt;
  if (std::exchange(world.config.intended.galera.series, kNewSeries) == kNewSeries)
    return std::nullopt;
  world.config.use_next_image();
  return up();
}

/// Gives the first disk that HostModel::offer_disk() has marked.
Command give_offered_disk(World& world) {
  for (const auto& [node, machine] : world.datacenter.machines()) {
    const auto disk = machine->host().offered_disk();
    if (!disk || !machine->is_on()) continue;
    // The operator has consented, even if the command fails.
    machine->host().give_disk(*disk);
    return operate(world, GiveDiskParams{node, agent::disk_identifier(*disk)});
  }
  return std::nullopt;
}

bool can_encrypt(const World& world) {
  const auto has_own_kernel = [](const auto& entry) {
    return entry.second->host().kind() != HostKind::Container;
  };
  const Config& config = world.config.intended;
  return config.nodes.size() >= 3 && config.disk.layout != protocol::Layout::Plain &&
         std::ranges::all_of(world.datacenter.machines(), has_own_kernel);
}

Command enable_encryption(World& world) {
  if (can_encrypt(world))
    world.config.intended.disk.encryption.mode = protocol::Encryption::SystemDisk;
  return up();
}

Command encrypt_disks(World& world) {
  if (!can_encrypt(world)) return std::nullopt;
  return operate(world, EncryptParams{current_machines(world)});
}

Command switch_writer(World& world) {
  return operate(world, SwitchoverParams{});
}

Command eject_one(World& world) {
  if (world.config.data_nodes().size() < 2) return std::nullopt;
  const NodeId node = world.env.rng.pick(current_machines(world));
  if (std::ranges::count(world.config.data_nodes(), configured_name(node)) == 0)
    return eject_one(world);
  return operate(world, EjectParams{node, 20s});
}

template <bool Discards>
Command resync_one(World& world) {
  std::vector<NodeId> members = current_machines(world);
  std::erase_if(members, [data = world.config.data_nodes()](const NodeId& machine) {
    return std::ranges::count(data, configured_name(machine)) == 0;
  });
  if (members.size() < 2) return std::nullopt;
  const NodeId node = world.env.rng.pick(members);
  std::erase(members, node);
  return operate(world, ResyncParams{node, world.env.rng.pick(members), Discards});
}

/// The repository has a backup of whichever release series skep.yaml names.
template <bool Discards>
Command restore_data(World& world) {
  const Config& config = world.config.intended;
  const Ledger& ledger = world.coordinator.ledger();
  if (!config.backup.enabled || !ledger.has(fact::kStateUuid)) return std::nullopt;
  return operate(world, RestoreParams{.target = {.backup = "b1"},
                                      .server = configured_settings(config, ""),
                                      .origin = ledger.get(fact::kClusterId),
                                      .discards = Discards});
}

Command restore_without_one(World& world) {
  Command command = restore_data<false>(world);
  if (!command || world.config.intended.nodes.size() < 3) return std::nullopt;
  lose_one_machine(world);
  return command;
}

Command add_accounts(World& world) {
  const std::size_t count = world.config.intended.accounts.spec.users.size();
  if (count == kMaxApplications) return std::nullopt;
  add_application(world.config.intended, kFirstApplication + std::to_string(count));
  return up();
}

Command rotate_password(World& world) {
  const auto version = world.coordinator.ledger().get(fact::kPasswordVersion.of(kFirstApplication));
  return operate(world, RotatePasswordParams{kFirstApplication, version + 1});
}

template <RotationScope kScope>
Command rotate_scope(World& world) {
  if (kScope == RotationScope::Swarm && world.coordinator.has_classic_swarm()) return std::nullopt;
  return operate(world, RotateParams{kScope});
}

Command finish_client_ca(World& world) {
  return operate(world, RotateParams{.scope = RotationScope::ClientCa, .finish = true});
}

/// Ends in swarm mode, whatever the cluster had.
Command rebuild(World& world) {
  world.config.intended.swarm = protocol::SwarmKind::Native;
  return UpRequest{.rebuild = true, .token = std::to_string(world.env.rng.next())};
}

constexpr auto kSucceeds = OperationState::Succeeded;
constexpr auto kFails = OperationState::Failed;

// CommandParams, RepairParams and AlterParams are not listed: they stop no member, and their work
// is on rows, which are not modeled.
// Neither are those of `skep replica`, because the simulated MariaDB knows nothing of sites.
static_assert(std::variant_size_v<OperationParams> == 23, "add the new kind of operation below");

constexpr Change kChanges[] = {
    {"restart", RestartParams::kName, Fault::RestartAsked, restart, Impact::RestartsAll},
    {"reboot", RestartParams::kName, Fault::RestartAsked, update_and_reboot, Impact::RebootsAll},
    {"replace", ReplaceParams::kName, Fault::MachineReplaced, replace_one, Impact::DestroysOne},
    {"replace-dead", ReplaceParams::kName, Fault::MachineReplaced, replace_dead,
     Impact::DestroysOne, kSucceeds, true},
    {"replace-all", ReplaceParams::kName, Fault::MachineReplaced, replace_every_machine,
     Impact::DestroysAll},
    {"grow", "", Fault::ClusterScaled, grow},
    {"shrink", RemoveParams::kName, Fault::ClusterScaled, shrink_by_one, Impact::DestroysOne},
    {"cancel", RemoveParams::kName, Fault::ClusterScaled, cancel_one, Impact::DestroysOne,
     kSucceeds, true},
    {"cancel-all", RemoveParams::kName, std::nullopt, cancel_cluster, Impact::DestroysAll,
     kSucceeds, true},
    {"set-online", ReconfigureParams::kName, Fault::ServerReconfigured, set_online},
    {"set-restart", ReconfigureParams::kName, Fault::ServerReconfigured, set_with_restart,
     Impact::RestartsAll},
    {"set-invalid", ReconfigureParams::kName, Fault::ServerReconfigured, set_invalid, Impact::None,
     kFails},
    {"set-fatal", ReconfigureParams::kName, Fault::ServerReconfigured, set_fatal,
     Impact::RestartsOne, kFails},
    {"upgrade", UpgradeParams::kName, Fault::ServerUpgraded, upgrade_series, Impact::RestartsAll},
    {"switchover", SwitchoverParams::kName, Fault::AdminCommand, switch_writer,
     Impact::MovesWriter},
    {"eject", EjectParams::kName, Fault::AdminCommand, eject_one, Impact::RestartsOne},
    {"resync", ResyncParams::kName, Fault::AdminCommand, resync_one<false>, Impact::RestartsOne},
    {"resync-discard", ResyncParams::kName, Fault::AdminCommand, resync_one<true>,
     Impact::RestartsOne},
    {"restore", RestoreParams::kName, Fault::RestoreAsked, restore_data<false>,
     Impact::RestoresAll},
    {"restore-discard", RestoreParams::kName, Fault::RestoreAsked, restore_data<true>,
     Impact::DiscardsAll},
    {"restore-absent", RestoreParams::kName, Fault::RestoreAsked, restore_without_one,
     Impact::RestoresAll, kSucceeds, true},
    {"add-accounts", "", Fault::AdminCommand, add_accounts},
    {"user-password", RotatePasswordParams::kName, Fault::AdminCommand, rotate_password},
    {"rotate-certificates", RotateParams::kName, Fault::RotationAsked,
     rotate_scope<RotationScope::Certificates>, Impact::RestartsAll},
    {"rotate-ca", RotateParams::kName, Fault::RotationAsked, rotate_scope<RotationScope::Ca>,
     Impact::RestartsAll},
    {"rotate-gossip", RotateParams::kName, Fault::RotationAsked,
     rotate_scope<RotationScope::Gossip>},
    {"rotate-swarm", RotateParams::kName, Fault::RotationAsked, rotate_scope<RotationScope::Swarm>},
    {"rotate-agent-keys", RotateParams::kName, Fault::RotationAsked,
     rotate_scope<RotationScope::AgentKeys>},
    {"rotate-passwords", RotateParams::kName, Fault::RotationAsked,
     rotate_scope<RotationScope::Passwords>},
    {"rotate-all", RotateParams::kName, Fault::RotationAsked, rotate_scope<RotationScope::All>,
     Impact::RestartsAll},
    {"rotate-client-ca", RotateParams::kName, Fault::RotationAsked,
     rotate_scope<RotationScope::ClientCa>},
    {.name = "finish-client-ca",
     .kind = RotateParams::kName,
     .fault = Fault::RotationAsked,
     .prepare = finish_client_ca,
     .follows = "rotate-client-ca"},
    {"enable-encryption", "", std::nullopt, enable_encryption},
    {.name = "encrypt",
     .kind = EncryptParams::kName,
     .prepare = encrypt_disks,
     .impact = Impact::RebootsAll,
     .follows = "enable-encryption"},
    {"rebuild", "", Fault::TakenDown, rebuild, Impact::RebuildsAll},
    {"power-cut", "", std::nullopt, cut_all_power, Impact::RebootsAll},
    {"give-disk", GiveDiskParams::kName, std::nullopt, give_offered_disk, Impact::None, kSucceeds,
     true},
};

}  // namespace

std::span<const Change> all_changes() {
  return kChanges;
}

const Change* find_change(std::string_view name) {
  const Change* found = std::ranges::find(kChanges, name, &Change::name);
  return found == std::end(kChanges) ? nullptr : found;
}

OperateRequest operate(World& world, std::optional<OperationParams> params) {
  return OperateRequest{.operation = std::move(params),
                        .token = std::to_string(world.env.rng.next())};
}

std::string operation_result(std::string_view kind, OperationState state) {
  return std::string(kind) + " " + std::string(protocol::to_string(state));
}

}  // namespace skep::sim
