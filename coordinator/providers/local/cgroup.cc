#include "coordinator/providers/local/cgroup.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <sstream>
#include <vector>

#include "common/files.h"
#include "common/mountinfo.h"
#include "coordinator/providers/local/tool.h"

namespace skep::coordinator::local {
namespace {

Error cgroup_error(const std::string& what) {
  return Error{Code::Unavailable, "cgroup: " + what + ": " + std::strerror(errno)};
}

/// Opens the host's cgroup2 mount, if any. A new mount would reset its options system-wide.
Descriptor open_mounted_tree() {
  const auto mountinfo = read_file("/proc/self/mountinfo");
  if (!mountinfo || !*mountinfo) return {};
  for (const MountEntry& entry : parse_mountinfo(**mountinfo)) {
    if (entry.root != "/" || entry.type != "cgroup2") continue;
    Descriptor found(::open(entry.target.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    struct statfs system {};
    // The mount may be hidden by another one.
    if (found.is_open() && ::fstatfs(found.get(), &system) == 0 &&
        system.f_type == CGROUP2_SUPER_MAGIC) {
      return found;
    }
  }
  return {};
}

Result<void> write_at(int root, const std::string& path, std::string_view text) {
  const Descriptor file(::openat(root, path.c_str(), O_WRONLY | O_CLOEXEC));
  if (!file.is_open() || ::write(file.get(), text.data(), text.size()) < 0)
    return cgroup_error(path);
  return {};
}

std::optional<std::string> read_at(int root, const std::string& path) {
  const Descriptor file(::openat(root, path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.is_open()) return std::nullopt;
  std::array<char, 4096> buffer;
  const ssize_t bytes_read = ::read(file.get(), buffer.data(), buffer.size());
  return std::string(buffer.data(), bytes_read > 0 ? static_cast<std::size_t>(bytes_read) : 0);
}

std::string child_path(const std::string& path, const char* name) {
  return path.empty() ? name : path + "/" + name;
}

/// Enables the cgroup's controllers for its children. A cgroup v1 host has none to enable.
void delegate_controllers(int root, const std::string& path) {
  std::istringstream names(read_at(root, child_path(path, "cgroup.controllers")).value_or(""));
  for (std::string name; names >> name;) {
    [[maybe_unused]] const auto ignored =
        write_at(root, child_path(path, "cgroup.subtree_control"), "+" + name);
  }
}

}  // namespace

Result<CgroupTree> CgroupTree::open() {
  Descriptor root = open_mounted_tree();
  if (root.is_open()) return CgroupTree(std::move(root), false);
  const Descriptor system(::fsopen("cgroup2", FSOPEN_CLOEXEC));
  if (!system.is_open()) return cgroup_error("version 2");
  if (::fsconfig(system.get(), FSCONFIG_CMD_CREATE, nullptr, nullptr, 0) != 0) {
    return cgroup_error("version 2");
  }
  root = Descriptor(::fsmount(system.get(), FSMOUNT_CLOEXEC, 0));
  if (!root.is_open()) return cgroup_error("version 2");
  return CgroupTree(std::move(root), true);
}

Result<void> CgroupTree::create(const std::string& path) const {
  for (std::size_t slash = 0; slash != std::string::npos;) {
    const std::string parent = path.substr(0, slash);
    slash = path.find('/', slash == 0 ? 0 : slash + 1);
    const std::string here = path.substr(0, slash);
    delegate_controllers(root_.get(), parent);
    if (::mkdirat(root_.get(), here.c_str(), 0755) != 0 && errno != EEXIST)
      return cgroup_error(here);
  }
  return {};
}

Result<void> CgroupTree::enter(const std::string& path) const {
  return write_at(root_.get(), path + "/cgroup.procs", "0");
}

bool CgroupTree::is_populated(const std::string& path) const {
  const auto events = read_at(root_.get(), path + "/cgroup.events");
  return events && events->find("populated 1") != std::string::npos;
}

Result<void> CgroupTree::kill(const std::string& path) const {
  if (::faccessat(root_.get(), path.c_str(), F_OK, 0) != 0) return {};
  const bool gone = poll_until(kStopTimeout, [&] {
    if (!is_populated(path)) return true;
    // Kill on every poll, to catch processes that were still joining the cgroup.
    [[maybe_unused]] const auto ignored = write_at(root_.get(), path + "/cgroup.kill", "1");
    return !is_populated(path);
  });
  if (!gone)
    return Error{Code::TimedOut,
                 "cgroup " + path + ": timed out waiting for its processes to exit"};
  return {};
}

Result<void> CgroupTree::remove(const std::string& path) const {
  const Descriptor directory(
      ::openat(root_.get(), path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW));
  if (!directory.is_open()) return {};
  const auto names = list_directory("/proc/self/fd/" + std::to_string(directory.get()));
  if (names && *names) {
    for (const std::string& name : **names) {
      struct stat entry {};
      const int status = ::fstatat(directory.get(), name.c_str(), &entry, AT_SYMLINK_NOFOLLOW);
      if (status != 0 || !S_ISDIR(entry.st_mode)) continue;
      RETURN_IF_ERROR(remove(path + "/" + name));
    }
  }
  // Removal can fail for a moment after the cgroup is reported as empty.
  const bool gone = poll_until(kStopTimeout, [&] {
    return ::unlinkat(root_.get(), path.c_str(), AT_REMOVEDIR) == 0 || errno == ENOENT;
  });
  if (!gone) return cgroup_error(path);
  return {};
}

Result<void> CgroupTree::mount_at(const std::string& directory) const {
  if (detached_) {
    const int moved =
        ::move_mount(root_.get(), "", AT_FDCWD, directory.c_str(), MOVE_MOUNT_F_EMPTY_PATH);
    if (moved != 0) return cgroup_error(directory);
    return {};
  }
  const std::string source = "/proc/self/fd/" + std::to_string(root_.get());
  if (::mount(source.c_str(), directory.c_str(), nullptr, MS_BIND, nullptr) != 0) {
    return cgroup_error(directory);
  }
  return {};
}

}  // namespace skep::coordinator::local
