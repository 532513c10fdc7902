#include "coordinator/providers/local/local.h"

#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <set>

#include "common/explanation.h"
#include "common/files.h"
#include "common/machine_name.h"
#include "common/reasons/commands.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/providers/local/backup_server.h"
#include "coordinator/providers/local/console.h"
#include "coordinator/providers/local/disk.h"
#include "coordinator/providers/local/kvm.h"
#include "coordinator/providers/local/links.h"
#include "coordinator/providers/local/names.h"
#include "coordinator/providers/local/network.h"
#include "coordinator/providers/local/services.h"
#include "coordinator/providers/local/tool.h"
#include "coordinator/providers/settings.h"
#include "coordinator/providers/ssh_keys.h"

namespace skep::coordinator {
namespace {

/// The last byte of the first machine's address. Lower values are reserved for the host.
constexpr std::uint32_t kFirstHost = 11;

using local::EnvironmentRecord;
using local::MachineRecord;

const char* kind_name(MachineKind kind) {
  return kind == MachineKind::Vm ? "vm" : "container";
}

Error no_such_machine(const NodeId& node) {
  return Error{Code::NotFound, node.value + " is not a local machine; see `skep local list`"};
}

/// Processes are identified by the directory in their arguments, so its spelling must not vary.
std::string canonical_path(const std::string& directory) {
  std::error_code error;
  // weakly_canonical() leaves a relative path unchanged if its first component does not exist.
  const auto path =
      std::filesystem::weakly_canonical(std::filesystem::absolute(directory, error), error);
  return error ? directory : path.string();
}

Result<void> require_root() {
  if (::geteuid() == 0) return {};
  return refusal(Reason::RootRequired,
                 "managing local machines requires root; run the command with sudo");
}

/// Gives each new node the next number. Existing nodes keep theirs even if skep.yaml is reordered.
Result<void> assign_host_numbers(EnvironmentRecord& environment,
                                 std::span<const NodeConfig> nodes) {
  std::uint32_t next = kFirstHost;
  for (const auto& [node, host] : environment.host_numbers) next = std::max(next, host + 1);
  for (const NodeConfig& node : nodes) {
    if (environment.host_numbers.try_emplace(node.name, next).second) ++next;
  }
  if (next > 255)
    return Error{Code::Invalid, "local.subnet has no free address for another machine"};
  return {};
}

}  // namespace

std::string local_cache_directory() {
  const char* cache = std::getenv("XDG_CACHE_HOME");
  if (cache != nullptr && *cache == '/') return std::string(cache) + "/skep";
  const char* home = std::getenv("HOME");
  return std::string(home != nullptr ? home : "/root") + "/.cache/skep";
}

LocalProvider::LocalProvider(const Config& config, ClusterId cluster, Options options)
    : config_(config),
      settings_(settings_as<LocalConfig>(config.provider_settings)),
      cluster_(std::move(cluster)),
      options_(std::move(options)),
      paths_{canonical_path(options_.state_directory)} {}

Result<EnvironmentRecord> LocalProvider::existing_environment() const {
  ASSIGN_OR_RETURN(auto environment, local::load_environment(paths_));
  if (!environment) return Error{Code::NotFound, "there are no local machines in " + paths_.state};
  if (!cluster_.empty() && environment->cluster != cluster_) {
    return refusal(Reason::LedgerLost, "the machines in " + paths_.state + " belong to cluster " +
                                           environment->cluster.value +
                                           ", whose ledger is missing; " +
                                           "`skep local destroy` deletes them and their data");
  }
  return std::move(*environment);
}

/// Chooses the machine kind and subnet for a new cluster.
Result<EnvironmentRecord> LocalProvider::new_environment() const {
  // Resource names derive from the ID. Without one, two clusters would collide.
  if (cluster_.empty()) {
    return Error{Code::Invalid, "the cluster has no ID yet; run `skep up` first"};
  }
  EnvironmentRecord environment{.cluster = cluster_};
  MachineKind kind = settings_.machines;
  if (kind == MachineKind::Automatic) {
    kind = local::kvm_works(options_.cache_directory) ? MachineKind::Vm : MachineKind::Container;
  }
  environment.machine_kind = kind_name(kind);
  ASSIGN_OR_RETURN(auto taken, local::host_networks());
  if (const auto overlay = parse_subnet(config_.overlay_subnet)) {
    taken.push_back(*overlay);
  }
  ASSIGN_OR_RETURN(auto subnet, settings_.subnet.empty()
                                    ? local::choose_subnet(cluster_, taken)
                                    : local::check_subnet(settings_.subnet, taken));
  environment.subnet = to_string(subnet);
  return environment;
}

/// Returns the environment, in which `node` has an address. prepare() only knows skep.yaml's nodes.
Result<EnvironmentRecord> LocalProvider::environment_with(const NodeConfig& node) const {
  auto environment = existing_environment();
  if (!environment || environment->host_numbers.contains(node.name)) return environment;
  ASSIGN_OR_RETURN(const auto lock, local::wait_for_lock(paths_.local() + "/lock"));
  environment = existing_environment();  // It may have changed while we waited.
  if (!environment) return environment;
  auto result = assign_host_numbers(*environment, std::span(&node, 1));
  if (result) result = local::save_environment(paths_, *environment);
  if (!result) return std::move(result).error();
  return environment;
}

Result<void> LocalProvider::set_up_network(EnvironmentRecord& environment) const {
  const local::ResourceNames names = local::resource_names(environment.cluster);
  ASSIGN_OR_RETURN(auto subnet, parse_subnet(environment.subnet));
  Result<void> result;
  if (environment.machine_kind == "container") result = local::ensure_network(names, subnet);
  if (result) result = local::ensure_links(paths_, environment);
  if (!result) return result;
  if (environment.package_server_port == 0) {
    const std::string address = local::services_listen_address(environment);
    ASSIGN_OR_RETURN(auto packages, local::find_free_port(address, names.first_port, {}));
    ASSIGN_OR_RETURN(auto backups, local::find_free_port(address, names.first_port, {packages}));
    environment.package_server_port = packages;
    environment.backup_server_port = backups;
    environment.multicast_port = static_cast<std::uint16_t>(names.first_port + 1);
  }
  environment.state_directory = paths_.state;
  return local::save_environment(paths_, environment);
}

Result<ProviderEnvironment> LocalProvider::prepare() {
  auto result = require_root();
  if (result) result = local::check_prerequisites(options_.cache_directory, settings_);
  if (result) result = make_directory(paths_.local());
  if (result) result = make_directory(paths_.keys(), 0700);
  if (!result) return std::move(result).error();
  ASSIGN_OR_RETURN(const auto lock, local::wait_for_lock(paths_.local() + "/lock"));
  auto environment = existing_environment();
  if (!environment && environment.error().code == Code::NotFound) environment = new_environment();
  if (!environment) return std::move(environment).error();
  if (settings_.machines != MachineKind::Automatic &&
      kind_name(settings_.machines) != environment->machine_kind) {
    return refusal(Reason::ImmutableSetting,
                   "local.machines cannot be changed for existing machines; set it to " +
                       environment->machine_kind +
                       ", or delete them and their data with `skep local destroy`");
  }
  result = assign_host_numbers(*environment, config_.nodes);
  // Save first, so that resources created by an interrupted command can be found again.
  if (result) result = local::save_environment(paths_, *environment);
  if (result) result = set_up_network(*environment);
  if (result) result = ensure_ssh_key(paths_.ssh_key(), "skep " + environment->cluster.value);
  if (result) result = local::start_services(driver_context(*environment));
  if (!result) return std::move(result).error();
  const bool vm = environment->machine_kind == "vm";
  const std::string host_address = local::host_address_for_machines(*environment);
  return ProviderEnvironment{.private_subnet = environment->subnet,
                             .listen = vm ? "127.0.0.1" : host_address,
                             .dial = host_address,
                             .el_repository = local::mirror_url(*environment) + "/docker",
                             .backup_repository = local::backup_server_url(*environment)};
}

Result<Machine> LocalProvider::order(const NodeConfig& wanted, const std::string& /*approval*/) {
  RETURN_IF_ERROR(require_root());
  ASSIGN_OR_RETURN(const auto environment, environment_with(wanted));
  const NodeId& node = wanted.name;
  // It has the machine's files, and the service lets its group into the state directory.
  RETURN_IF_ERROR(make_directory(paths_.machine(node), 0700));
  ASSIGN_OR_RETURN(const auto lock, local::wait_for_lock(paths_.machine(node) + "/lock"));
  ASSIGN_OR_RETURN(auto record, local::load_machine(paths_, node));
  const auto driver = make_driver(environment);
  if (!record) {
    auto new_record = driver->create(node);
    if (!new_record)
      return std::move(new_record).error().within(node.value + ": cannot create the machine");
    RETURN_IF_ERROR(local::save_machine(paths_, *new_record));
    record = std::move(*new_record);
  }
  auto started = driver->start(std::move(*record));
  if (!started) return std::move(started).error().within(node.value);
  return to_machine(environment, *started);
}

Machine LocalProvider::to_machine(const EnvironmentRecord& environment,
                                  const MachineRecord& record) const {
  const auto subnet = parse_subnet(environment.subnet);
  const std::string address =
      subnet ? local::address_in(*subnet, environment.host_numbers.at(record.node)) : "";
  const bool vm = environment.machine_kind == "vm";
  const bool running = make_driver(environment)->main_process(record.node).has_value();
  return Machine{
      .node = record.node,
      .kind = environment.machine_kind,
      .running = running,
      .ssh_address = vm ? "127.0.0.1" : address,
      .ssh_port = record.ssh_port,
      .ssh_key = paths_.ssh_key(),
      .host_key = record.host_key,
      .private_address = address,
      .message = running ? "" : "powered off; run `skep local start " + record.node.value + "`",
      .console = local::read_last_console_line(paths_.machine(record.node) + "/console.log"),
      .id = record.host_key};
}

Result<std::vector<Machine>> LocalProvider::list() {
  auto environment = existing_environment();
  if (!environment && environment.error().code == Code::NotFound) return std::vector<Machine>{};
  if (!environment) return std::move(environment).error();
  std::vector<Machine> result;
  for (const auto& [node, host] : environment->host_numbers) {
    ASSIGN_OR_RETURN(auto record, local::load_machine(paths_, node));
    if (record) result.push_back(to_machine(*environment, *record));
  }
  return result;
}

Result<std::vector<Machine>> LocalProvider::describe(std::span<const NodeConfig> nodes) {
  ASSIGN_OR_RETURN(auto machines, list());
  std::erase_if(machines, [&](const Machine& machine) {
    return std::ranges::find(nodes, machine.node, &NodeConfig::name) == nodes.end();
  });
  return machines;
}

Result<Inventory> LocalProvider::discover() {
  ASSIGN_OR_RETURN(auto machines, list());
  std::erase_if(machines, [&](const Machine& machine) {
    return std::ranges::count(config_.nodes, configured_name(machine.node), &NodeConfig::name) == 0;
  });
  return Inventory{.machines = std::move(machines)};
}

Result<std::vector<Prerequisite>> LocalProvider::check() {
  const auto ready = local::check_prerequisites(options_.cache_directory, settings_);
  return std::vector<Prerequisite>{
      {"cache", ready ? options_.cache_directory : one_line(ready.error()), ready.has_value()}};
}

ProviderEnvironment LocalProvider::saved_environment() const {
  const auto environment = existing_environment();
  if (!environment) return {};
  return {.private_subnet = environment->subnet,
          .el_repository = local::mirror_url(*environment) + "/docker",
          .backup_repository = local::backup_server_url(*environment)};
}

Result<BackupServer> LocalProvider::backup_server() {
  return local::ensure_backup_login(paths_);
}

Result<void> LocalProvider::link_to(const std::string& subnet) {
  RETURN_IF_ERROR(require_root());
  ASSIGN_OR_RETURN(const auto lock, local::wait_for_lock(paths_.local() + "/lock"));
  ASSIGN_OR_RETURN(auto environment, existing_environment());
  RETURN_IF_ERROR(local::record_link(paths_, environment, subnet));
  RETURN_IF_ERROR(set_up_network(environment));
  const auto driver = make_driver(environment);
  for (const auto& [node, host] : environment.host_numbers) {
    ASSIGN_OR_RETURN(const auto record, local::load_machine(paths_, node));
    if (!record) continue;
    if (auto routed = driver->update_routes(*record); !routed)
      return std::move(routed).error().within(node.value);
  }
  return {};
}

Result<void> LocalProvider::power_off(const NodeId& node) {
  RETURN_IF_ERROR(require_root());
  ASSIGN_OR_RETURN(auto environment, existing_environment());
  ASSIGN_OR_RETURN(auto record, local::load_machine(paths_, node));
  if (!record || !environment.host_numbers.contains(node)) return no_such_machine(node);
  ASSIGN_OR_RETURN(const auto lock, local::wait_for_lock(paths_.machine(node) + "/lock"));
  auto stopped = make_driver(environment)->power_off(node);
  if (!stopped) return std::move(stopped).error().within(node.value);
  return {};
}

Result<void> LocalProvider::console(const NodeId& node) {
  ASSIGN_OR_RETURN(auto environment, existing_environment());
  if (!environment.host_numbers.contains(node)) return no_such_machine(node);
  return make_driver(environment)->console(node);
}

/// The caller holds the environment's lock.
Result<void> LocalProvider::remove(const EnvironmentRecord& environment, const NodeId& node) const {
  const std::string directory = paths_.machine(node);
  // A concurrent start would leave the machine running without its files.
  ASSIGN_OR_RETURN(const auto lock, local::wait_for_lock(directory + "/lock"));
  auto result = make_driver(environment)->power_off(node);
  if (result) result = local::remove_tree(directory, directory + "/root");
  if (!result) return std::move(result).error().within(node.value);
  return result;
}

Result<void> LocalProvider::destroy(const NodeId& node, const std::string& machine_id) {
  RETURN_IF_ERROR(require_root());
  ASSIGN_OR_RETURN(const auto lock, local::wait_for_lock(paths_.local() + "/lock"));
  ASSIGN_OR_RETURN(const auto environment, existing_environment());
  ASSIGN_OR_RETURN(const auto record, local::load_machine(paths_, node));
  if (record && !machine_id.empty() && record->host_key != machine_id) return {};
  // Without a record, an interrupted order() or destroy() may still have left files.
  if (environment.host_numbers.contains(node)) {
    RETURN_IF_ERROR(remove(environment, node));
  }
  return forget_host_key(paths_.state, node);
}

Result<void> LocalProvider::destroy_all() {
  auto result = require_root();
  if (!result) return result;
  ASSIGN_OR_RETURN(const auto lock, local::wait_for_lock(paths_.local() + "/lock"));
  // Load under the lock, so that a machine that is being added concurrently is not missed.
  ASSIGN_OR_RETURN(auto environment, local::load_environment(paths_));
  if (!environment) return {};
  for (const auto& [node, host] : environment->host_numbers) {
    if (result = remove(*environment, node); !result) return result;
  }
  const local::ResourceNames names = local::resource_names(environment->cluster);
  ASSIGN_OR_RETURN(const Subnet subnet, parse_subnet(environment->subnet));
  result = local::stop_services(*environment);
  if (result) result = local::remove_network(names, subnet);
  if (result) result = local::remove_tree(names.socket_directory, "");
  // This fails harmlessly if other clusters have sockets there.
  std::error_code not_empty;
  std::filesystem::remove(std::filesystem::path(names.socket_directory).parent_path(), not_empty);
  if (result) result = local::remove_tree(paths_.keys(), "");
  if (result) result = local::remove_tree(paths_.machines(), "");
  // Remove the record last, so that a repeated call can find what is left.
  if (result) result = local::remove_tree(paths_.local(), "");
  return result;
}

std::unique_ptr<local::MachineDriver> LocalProvider::make_driver(
    const EnvironmentRecord& environment) const {
  return environment.machine_kind == "vm"
             ? local::make_vm_driver(driver_context(environment))
             : local::make_container_driver(driver_context(environment));
}

local::DriverContext LocalProvider::driver_context(const EnvironmentRecord& environment) const {
  return {.paths = paths_,
          .cache = options_.cache_directory,
          .program = options_.program.empty() ? installed::program() : options_.program,
          .config = settings_,
          .environment = environment,
          .append_only_backups = config_.backup.prune.has_value()};
}

}  // namespace skep::coordinator
