// The container driver: systemd-nspawn boots a full system in its own namespaces and cgroup.

#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "common/files.h"
#include "common/processes.h"
#include "common/time.h"
#include "coordinator/providers/local/argv.h"
#include "coordinator/providers/local/cgroup.h"
#include "coordinator/providers/local/console.h"
#include "coordinator/providers/local/disk.h"
#include "coordinator/providers/local/driver.h"
#include "coordinator/providers/local/links.h"
#include "coordinator/providers/local/names.h"
#include "coordinator/providers/local/process.h"
#include "coordinator/providers/local/subnet.h"
#include "coordinator/providers/local/system.h"
#include "coordinator/providers/local/tool.h"

namespace skep::coordinator::local {
namespace {

/// Zombie processes are harmless, so the wait for them is short.
constexpr Duration kReapTimeout{5'000};

Result<void> write_files(const std::string& upper, const std::vector<FirstBootFile>& files) {
  for (const std::string& directory : parent_directories(files)) {
    RETURN_IF_ERROR(make_directory(upper + "/" + directory, directory_mode(directory)));
  }
  for (const FirstBootFile& file : files) {
    const std::string path = upper + "/" + file.path;
    if (file.link.empty()) {
      RETURN_IF_ERROR(replace_file(path, file.text, file.mode));
      continue;
    }
    std::error_code error;
    std::filesystem::remove(path, error);
    std::filesystem::create_symlink(file.link, path, error);
    if (error) return Error{Code::Unavailable, path + ": " + error.message()};
  }
  return {};
}

class ContainerDriver : public MachineDriver {
 public:
  explicit ContainerDriver(const DriverContext& context) : context_(context) {}

  Result<MachineRecord> create(const NodeId& node) override {
    const std::string directory = context_.paths.machine(node);
    for (const char* part : {"/upper", "/work", "/root"}) {
      RETURN_IF_ERROR(make_directory(directory + part));
    }
    std::error_code error;
    const std::string& system = context_.config.system;
    const std::string image = root_file_system(context_.cache, system);
    const auto base = std::filesystem::canonical(image, error);
    if (error) return Error{Code::NotFound, image + ": " + error.message()};
    ASSIGN_OR_RETURN(auto identity, make_identity(context_, node));
    ASSIGN_OR_RETURN(const auto network, network_for(base));
    RETURN_IF_ERROR(write_files(directory + "/upper", container_files(identity, network)));
    RETURN_IF_ERROR(ensure_disk(directory + "/disk.img", context_.config.disk));
    return MachineRecord{
        .node = node, .base_image = base.string(), .host_key = identity.host_key_public};
  }

  Result<MachineRecord> start(MachineRecord machine) override {
    if (main_process(machine.node)) return machine;
    // If only the supervisor was killed, the old container is still running.
    RETURN_IF_ERROR(power_off(machine.node));
    delete_stale_veth(machine.node);
    const std::string directory = context_.paths.machine(machine.node);
    ASSIGN_OR_RETURN(const auto network, network_for(machine.base_image));
    RETURN_IF_ERROR(write_routes(machine.node, network, directory + "/upper"));
    ASSIGN_OR_RETURN(machine.loop_device, attach_loop_device(directory + "/disk.img"));
    RETURN_IF_ERROR(save_machine(context_.paths, machine));
    const std::string log = directory + "/console.log";
    trim_log(log);
    RETURN_IF_ERROR(start_detached(supervisor_argv(context_.program, directory), log));
    poll_until(kStartTimeout,
               [&] { return has_started_init(machine.node) || !main_process(machine.node); });
    // A slow boot is not a failure as long as nspawn is running.
    if (!nspawn_process(machine.node))
      return Error{Code::Unavailable, "the container failed to start: " + log_tail(log)};
    return machine;
  }

  /// The file is for the next boot. Reloading it could drop the machine's address for a moment.
  Result<void> update_routes(const MachineRecord& machine) override {
    const auto outer = nspawn_process(machine.node);
    const auto inner = outer ? child_processes(*outer) : std::vector<int>{};
    if (inner.empty()) return {};
    const std::string init = std::to_string(inner.front());
    ASSIGN_OR_RETURN(const auto network, network_for(machine.base_image));
    RETURN_IF_ERROR(write_routes(machine.node, network, "/proc/" + init + "/root"));
    for (const std::string& subnet : network.linked_subnets) {
      RETURN_IF_ERROR(run_tool({"nsenter", "--target", init, "--net", "ip", "route", "replace",
                                subnet, "via", network.router}));
    }
    return {};
  }

  Result<void> power_off(const NodeId& node) override {
    const std::string directory = context_.paths.machine(node);
    const std::string group =
        machine_name(context_.environment.cluster, host_number(context_, node));
    ASSIGN_OR_RETURN(auto tree, CgroupTree::open());
    std::vector<int> processes;
    for (const auto& item : {main_process(node), nspawn_process(node)}) {
      if (item) processes.push_back(*item);
    }
    auto killed = tree.kill(group);
    // A supervisor that has just started may not have entered its cgroup yet.
    if (killed)
      killed = kill_all([&](const auto& argv) { return is_supervisor_of(argv, directory); });
    if (killed) killed = tree.kill(group);
    if (killed) killed = tree.remove(group);
    if (killed) killed = detach_loop_device(directory + "/disk.img");
    wait_until_reaped(processes, kReapTimeout);
    return killed;
  }

  std::optional<int> main_process(const NodeId& node) const override {
    const std::string directory = context_.paths.machine(node);
    return find_process([&](const auto& argv) { return is_supervisor_of(argv, directory); });
  }

  Result<void> console(const NodeId& node) override {
    const std::string log = context_.paths.machine(node) + "/console.log";
    const auto outer = nspawn_process(node);
    const auto inner = outer ? child_processes(*outer) : std::vector<int>{};
    if (::isatty(STDIN_FILENO) == 0 || inner.empty()) return exec({"cat", log});
    return exec({"nsenter", "--target", std::to_string(inner.front()), "--mount", "--uts", "--ipc",
                 "--net", "--pid", "--cgroup", "--root", "--wd", "/bin/bash", "--login"});
  }

 private:
  Result<ContainerNetwork> network_for(const std::filesystem::path& base) const {
    std::error_code error;
    const bool is_custom = is_custom_system(context_.config.system);
    ContainerNetwork network{
        .network_manager = std::filesystem::exists(base / "usr/sbin/NetworkManager", error),
        .gateway = is_custom ? host_address_for_machines(context_.environment) : ""};
    ASSIGN_OR_RETURN(network.linked_subnets, load_linked_subnets(context_.paths));
    ASSIGN_OR_RETURN(network.router, router_address(context_.environment));
    return network;
  }

  /// Writes the network's configuration below `root` again, if the cluster is linked to another.
  Result<void> write_routes(const NodeId& node, const ContainerNetwork& network,
                            const std::string& root) const {
    if (network.linked_subnets.empty()) return {};
    ASSIGN_OR_RETURN(const Subnet subnet, parse_subnet(context_.environment.subnet));
    const std::string address =
        address_in(subnet, host_number(context_, node)) + "/" + std::to_string(subnet.prefix);
    return write_files(root, {container_network_file(address, network)});
  }

  /// Frees the veth name for the next boot. The kernel destroys a dead network namespace lazily,
  /// and its veth has lingered for over 15 s. Usually it is already gone and the command fails.
  void delete_stale_veth(const NodeId& node) const {
    const ClusterId& cluster = context_.environment.cluster;
    const std::string veth = "vb-" + machine_name(cluster, host_number(context_, node));
    (void)run_tool(
        {"ip", "-n", resource_names(cluster).network_namespace, "link", "delete", "dev", veth});
  }

  /// Until init runs, nspawn can still fail on its mounts, its veth or a root without an init.
  bool has_started_init(const NodeId& node) const {
    const auto outer = nspawn_process(node);
    return outer && std::ranges::any_of(child_processes(*outer), [](int child) {
             const auto argv = process_argv(child);
             return !argv.empty() && argv.front().ends_with("/systemd");
           });
  }

  std::optional<int> nspawn_process(const NodeId& node) const {
    const std::string directory = context_.paths.machine(node);
    return find_process([&](const auto& argv) { return is_nspawn_of(argv, directory); });
  }

  const DriverContext context_;
};

}  // namespace

std::unique_ptr<MachineDriver> make_container_driver(const DriverContext& context) {
  return std::make_unique<ContainerDriver>(context);
}

}  // namespace skep::coordinator::local
