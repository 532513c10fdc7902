// The VM driver. QEMU runs a separate kernel, so partitions, LVM and booting are real.

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <string>

#include "common/descriptor.h"
#include "common/files.h"
#include "common/processes.h"
#include "common/result.h"
#include "coordinator/providers/local/argv.h"
#include "coordinator/providers/local/console.h"
#include "coordinator/providers/local/disk.h"
#include "coordinator/providers/local/driver.h"
#include "coordinator/providers/local/kvm.h"
#include "coordinator/providers/local/names.h"
#include "coordinator/providers/local/network.h"
#include "coordinator/providers/local/process.h"
#include "coordinator/providers/local/system.h"
#include "coordinator/providers/local/tool.h"

namespace skep::coordinator::local {
namespace {

constexpr char kDetachKey = 0x1d;  // Ctrl-], as in telnet.

/// Keeps the terminal in raw mode for its lifetime.
class RawTerminal {
 public:
  RawTerminal() {
    ::tcgetattr(STDIN_FILENO, &saved_);
    termios raw = saved_;
    ::cfmakeraw(&raw);
    ::tcsetattr(STDIN_FILENO, TCSANOW, &raw);
  }
  RawTerminal(const RawTerminal&) = delete;
  RawTerminal& operator=(const RawTerminal&) = delete;
  ~RawTerminal() { ::tcsetattr(STDIN_FILENO, TCSANOW, &saved_); }

 private:
  termios saved_{};
};

/// Copies available input. Returns false at end of file, on an error or on the detach key.
bool forward_bytes(int from, int to, bool from_keyboard) {
  std::array<char, 4096> buffer;
  const ssize_t bytes_read = ::read(from, buffer.data(), buffer.size());
  if (bytes_read <= 0) return false;
  const char* end = buffer.data() + bytes_read;
  if (from_keyboard && std::find<const char*>(buffer.data(), end, kDetachKey) != end) return false;
  return ::write(to, buffer.data(), static_cast<std::size_t>(bytes_read)) == bytes_read;
}

/// Blocks until the VM exits or the user types Ctrl-], then restores the terminal's settings.
Result<void> attach_terminal(const std::string& socket_path) {
  sockaddr_un name{};
  name.sun_family = AF_UNIX;
  if (socket_path.size() >= sizeof name.sun_path) {
    return Error{Code::Invalid, socket_path + ": the socket path is too long"};
  }
  std::memcpy(name.sun_path, socket_path.c_str(), socket_path.size());
  const Descriptor machine(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (::connect(machine.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) != 0) {
    return Error{Code::Unavailable, socket_path + ": " + std::strerror(errno)};
  }
  std::fputs("Press Ctrl-] to leave the console.\n", stderr);
  const RawTerminal raw;
  std::array<pollfd, 2> fds{pollfd{STDIN_FILENO, POLLIN, 0}, pollfd{machine.get(), POLLIN, 0}};
  for (;;) {
    if (::poll(fds.data(), fds.size(), -1) < 0 && errno != EINTR) return {};
    if (fds[0].revents != 0 && !forward_bytes(STDIN_FILENO, machine.get(), true)) return {};
    if (fds[1].revents != 0 && !forward_bytes(machine.get(), STDOUT_FILENO, false)) return {};
  }
}

constexpr const char* kLoopback = "127.0.0.1";

class VmDriver : public MachineDriver {
 public:
  explicit VmDriver(const DriverContext& context)
      : context_(context), names_(resource_names(context.environment.cluster)) {}

  Result<MachineRecord> create(const NodeId& node) override {
    const std::string directory = context_.paths.machine(node);
    RETURN_IF_ERROR(make_directory(directory));
    std::error_code error;
    const auto base = std::filesystem::canonical(vm_image(context_.cache), error);
    if (error) return Error{Code::NotFound, vm_image(context_.cache) + ": " + error.message()};
    ASSIGN_OR_RETURN(auto identity, make_identity(context_, node));
    const VmNetwork network{.nat_mac = mac(node, 0),
                            .private_mac = mac(node, 1),
                            .time_server = host_address_for_machines(context_.environment)};
    RETURN_IF_ERROR(
        replace_file(directory + "/seed.tar", make_tar(vm_files(identity, network)), 0600));
    RETURN_IF_ERROR(run_tool({"qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw", "-b",
                              base.string() + "/disk.ext4", directory + "/root.qcow2"}));
    RETURN_IF_ERROR(ensure_disk(directory + "/disk.img", context_.config.disk));
    return MachineRecord{.node = node,
                         .base_image = base.string(),
                         .host_key = identity.host_key_public,
                         .ssh_port = 0};
  }

  Result<MachineRecord> start(MachineRecord machine) override {
    if (main_process(machine.node)) return machine;
    RETURN_IF_ERROR(power_off(machine.node));
    RETURN_IF_ERROR(make_directory(names_.socket_directory, 0700));
    const std::uint32_t host = host_number(context_, machine.node);
    // Keep the previous SSH port if it is free, because the operator may be relying on it.
    if (machine.ssh_port == 0 || !is_port_free(kLoopback, machine.ssh_port)) {
      ASSIGN_OR_RETURN(
          machine.ssh_port,
          find_free_port(kLoopback, static_cast<std::uint16_t>(names_.first_port + host),
                         reserved_ports()));
    }
    RETURN_IF_ERROR(save_machine(context_.paths, machine));
    const std::string machine_directory = context_.paths.machine(machine.node);
    trim_log(machine_directory + "/console.log");
    RETURN_IF_ERROR(
        start_detached(qemu_argv(vm_options(machine)), machine_directory + "/qemu.out"));
    bool running = false;
    poll_until(kStartTimeout, [&] {
      running = ::access(console_path(host).c_str(), F_OK) == 0;
      return running || !main_process(machine.node);
    });
    if (!running || !main_process(machine.node)) {
      return Error{Code::Unavailable,
                   "the VM failed to start: " + log_tail(machine_directory + "/qemu.out")};
    }
    return machine;
  }

  Result<void> power_off(const NodeId& node) override {
    const std::string directory = context_.paths.machine(node);
    RETURN_IF_ERROR(kill_all([&](const auto& argv) { return is_qemu_of(argv, directory); }));
    return remove_file(console_path(host_number(context_, node)));
  }

  std::optional<int> main_process(const NodeId& node) const override {
    const std::string directory = context_.paths.machine(node);
    return find_process([&](const auto& argv) { return is_qemu_of(argv, directory); });
  }

  Result<void> console(const NodeId& node) override {
    if (::isatty(STDIN_FILENO) == 0 || !main_process(node)) {
      return exec({"cat", context_.paths.machine(node) + "/console.log"});
    }
    return attach_terminal(console_path(host_number(context_, node)));
  }

 private:
  std::string mac(const NodeId& node, std::uint32_t interface) const {
    return mac_address(context_.environment.cluster, host_number(context_, node), interface);
  }

  std::string console_path(std::uint32_t host) const {
    return names_.socket_directory + "/" + std::to_string(host) + ".console";
  }

  /// Returns the ports of the cluster's services and machines, including machines that are off.
  std::vector<std::uint16_t> reserved_ports() const {
    std::vector<std::uint16_t> ports{context_.environment.package_server_port,
                                     context_.environment.backup_server_port};
    for (const auto& [node, host] : context_.environment.host_numbers) {
      const auto other = load_machine(context_.paths, node);
      if (other && *other) ports.push_back((*other)->ssh_port);
    }
    return ports;
  }

  VmOptions vm_options(const MachineRecord& machine) const {
    const std::uint32_t host = host_number(context_, machine.node);
    return {.directory = context_.paths.machine(machine.node),
            .kernel = machine.base_image + "/vmlinuz",
            .initrd = machine.base_image + "/initrd",
            .name = machine_name(context_.environment.cluster, host),
            .serial = disk_serial(context_.environment.cluster, host),
            .kvm = kvm_works(context_.cache),
            .memory = context_.config.memory,
            .cores = context_.config.cores,
            .ssh_port = machine.ssh_port,
            .multicast_group =
                fmt::format("{}:{}", names_.multicast_group, context_.environment.multicast_port),
            .nat_mac = mac(machine.node, 0),
            .private_mac = mac(machine.node, 1),
            .console = console_path(host)};
  }

  const DriverContext context_;
  const ResourceNames names_;
};

}  // namespace

std::unique_ptr<MachineDriver> make_vm_driver(const DriverContext& context) {
  return std::make_unique<VmDriver>(context);
}

}  // namespace skep::coordinator::local
