#include "coordinator/providers/local/supervise.h"

#include <sched.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "common/check.h"
#include "common/files.h"
#include "common/processes.h"
#include "coordinator/providers/local/argv.h"
#include "coordinator/providers/local/cgroup.h"
#include "coordinator/providers/local/names.h"
#include "coordinator/providers/local/network.h"
#include "coordinator/providers/local/record.h"

namespace skep::coordinator::local {
namespace {

// With --keep-unit, nspawn exits with this status when the machine reboots (EXIT_FORCE_RESTART).
constexpr int kRebootStatus = 133;

constexpr const char* kNspawnDirectory = "/run/systemd/nspawn";

Error errno_error(const std::string& what) {
  return Error{Code::Unavailable, what + ": " + std::strerror(errno)};
}

Result<void> mount_on(const char* source, const std::string& target, const char* type,
                      unsigned long flags, const std::string& options = "") {
  if (::mount(source, target.c_str(), type, flags, options.empty() ? nullptr : options.c_str()) !=
      0) {
    return errno_error("mount " + target);
  }
  return {};
}

/// Escapes the characters that separate overlayfs layers (colon) and options (comma).
std::string escape_overlay_path(const std::string& path) {
  std::string out;
  for (const char c : path) {
    if (c == ':' || c == ',' || c == '\\') out += '\\';
    out += c;
  }
  return out;
}

/// These mounts are private to the namespace and vanish with its last process.
Result<void> mount_file_systems(const CgroupTree& tree, const std::string& directory,
                                const std::string& base) {
  // Remount sysfs to show our network namespace, where nspawn looks for the bridge.
  auto result = mount_on("sysfs", "/sys", "sysfs", MS_NOSUID | MS_NODEV | MS_NOEXEC);
  if (result) result = tree.mount_at("/sys/fs/cgroup");
  // Use a tmpfs so that a killed nspawn leaves no locks or directories on the host.
  if (result) result = make_directory(kNspawnDirectory);
  if (result)
    result = mount_on("tmpfs", kNspawnDirectory, "tmpfs", MS_NOSUID | MS_NODEV, "mode=0755");
  if (result) {
    result = mount_on("overlay", directory + "/root", "overlay", 0,
                      "lowerdir=" + escape_overlay_path(base) +
                          ",upperdir=" + escape_overlay_path(directory + "/upper") +
                          ",workdir=" + escape_overlay_path(directory + "/work"));
  }
  return result;
}

/// Boots the machine once and returns nspawn's exit status.
Result<int> boot(const CgroupTree& tree, const std::string& group, const Argv& argv) {
  // Remove the previous boot's cgroups, because nspawn needs an empty one.
  RETURN_IF_ERROR(tree.remove(group));
  RETURN_IF_ERROR(tree.create(group));
  const pid_t child = ::fork();
  if (child < 0) return errno_error("fork");
  if (child == 0) {
    const auto entered = tree.enter(group);
    ::setenv("SYSTEMD_NSPAWN_UNIFIED_HIERARCHY", "1", 1);
    const Error error = entered ? exec(argv) : Error(entered.error());
    std::fprintf(stderr, "skep: %s\n", error.message.c_str());
    ::_exit(1);
  }
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

struct Records {
  EnvironmentRecord environment;
  MachineRecord machine;
};

Result<Records> read_records(const StatePaths& state, const NodeId& node) {
  ASSIGN_OR_RETURN(auto environment, load_environment(state));
  ASSIGN_OR_RETURN(auto machine, load_machine(state, node));
  if (!environment || !machine || !environment->host_numbers.contains(node)) {
    return Error{Code::NotFound, node.value + ": no such machine"};
  }
  return Records{std::move(*environment), std::move(*machine)};
}

Result<int> run_machine(const std::string& directory) {
  // Two supervisors for one machine would write to the same disk.
  ASSIGN_OR_RETURN(const auto lock, FileLock::try_acquire(directory + "/runs"));
  const std::string machines = directory.substr(0, directory.rfind('/'));
  const StatePaths state{machines.substr(0, machines.rfind('/'))};
  const NodeId node(directory.substr(directory.rfind('/') + 1));
  ASSIGN_OR_RETURN(auto records, read_records(state, node));
  const std::uint32_t host = records.environment.host_numbers.at(node);
  const ClusterId& cluster = records.environment.cluster;
  const std::string name = machine_name(cluster, host);

  RETURN_IF_ERROR(enter_network(resource_names(cluster)));
  if (::unshare(CLONE_NEWNS) != 0) return errno_error("mount namespace");
  auto result = mount_on("none", "/", nullptr, MS_REC | MS_PRIVATE);
  if (!result) return std::move(result).error();
  ASSIGN_OR_RETURN(auto tree, CgroupTree::open());
  result = tree.create(name + "/watch");
  if (result) result = tree.enter(name + "/watch");
  if (result) result = mount_file_systems(tree, directory, records.machine.base_image);
  if (!result) return std::move(result).error();

  const Argv argv = nspawn_argv({.root = directory + "/root",
                                 .name = name,
                                 .hostname = node.value,
                                 .loop = records.machine.loop_device,
                                 .serial = disk_serial(cluster, host),
                                 .btrfs = ::access("/dev/btrfs-control", F_OK) == 0});
  for (;;) {
    auto status = boot(tree, name + "/run", argv);
    if (!status || *status != kRebootStatus) return status;
  }
}

}  // namespace

int supervise(const std::string& directory) {
  const auto result = run_machine(directory);
  if (result) return *result;
  std::fprintf(stderr, "skep: %s\n", result.error().message.c_str());
  return 1;
}

}  // namespace skep::coordinator::local
