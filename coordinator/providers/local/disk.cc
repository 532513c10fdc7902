#include "coordinator/providers/local/disk.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "common/descriptor.h"
#include "common/explanation.h"
#include "common/reasons/storage.h"
#include "coordinator/providers/local/tool.h"

namespace skep::coordinator::local {
namespace {

Error disk_error(const std::string& what) {
  return Error{Code::Unavailable, what + ": " + std::strerror(errno)};
}

/// Returns the loop device attached to `path`, or "" if there is none.
Result<std::string> find_loop_device(const std::string& path) {
  ASSIGN_OR_RETURN(auto loops, run_tool({"losetup", "--noheadings", "--raw", "--output", "NAME",
                                         "--associated", path}));
  return loops.substr(0, loops.find('\n'));
}

}  // namespace

Result<void> ensure_disk(const std::string& path, Bytes size) {
  const Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  struct stat info {};
  if (!file.is_open() || ::fstat(file.get(), &info) != 0) return disk_error(path);
  // An empty file is new, or was left by an interrupted call.
  if (info.st_size > 0) return {};
  if (::ftruncate(file.get(), static_cast<off_t>(size.count)) != 0) return disk_error(path);
  return ::fsync(file.get()) == 0 ? Result<void>{} : Result<void>(disk_error(path));
}

Result<std::string> attach_loop_device(const std::string& path) {
  auto loop = find_loop_device(path);
  if (!loop || !loop->empty()) return loop;
  // Prefer direct I/O. The agent samples a thousand offsets to verify that a disk is empty, and
  // page cache readahead slows that from 0.3 s to 10 s for 8 GiB.
  auto created = run_tool({"losetup", "--find", "--show", "--direct-io=on", path});
  if (!created) created = run_tool({"losetup", "--find", "--show", path});
  if (!created) return std::move(created).error();
  return created->substr(0, created->find('\n'));
}

Result<void> detach_loop_device(const std::string& path) {
  if (::access(path.c_str(), F_OK) != 0) return {};
  Result<std::string> loop;
  const bool gone = poll_until(kStopTimeout, [&] {
    loop = find_loop_device(path);
    if (!loop || loop->empty()) return true;
    // While an exiting machine has the device open, the kernel defers the detach.
    [[maybe_unused]] const bool ignored = tool_succeeds({"losetup", "--detach", *loop});
    loop = find_loop_device(path);
    return !loop || loop->empty();
  });
  if (!loop) return std::move(loop).error();
  if (!gone) return Error{Code::TimedOut, *loop + " (" + path + ") is still in use"};
  return {};
}

Result<void> remove_tree(const std::string& directory, const std::string& root) {
  struct stat outer {};
  struct stat inner {};
  if (::lstat(directory.c_str(), &outer) != 0) {
    return errno == ENOENT ? Result<void>{} : Result<void>(disk_error(directory));
  }
  if (::lstat(root.c_str(), &inner) == 0 && inner.st_dev != outer.st_dev) {
    return refusal(
        Reason::MountPointInUse,
        "cannot remove " + root + ": a file system is mounted there; unmount it and retry");
  }
  std::error_code error;
  std::filesystem::remove_all(directory, error);
  if (error) return Error{Code::Unavailable, directory + ": " + error.message()};
  return {};
}

}  // namespace skep::coordinator::local
