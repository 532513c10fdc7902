#include "common/files.h"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <utility>

#include "common/descriptor.h"

namespace skep {
namespace {

Error errno_error(const std::string& path) {
  const Code code = errno == ENOENT ? Code::NotFound : Code::Unavailable;
  return Error{code, path + ": " + std::strerror(errno)};
}

std::string parent_directory(const std::string& path) {
  const auto slash = path.rfind('/');
  if (slash == std::string::npos) return ".";
  return slash == 0 ? "/" : path.substr(0, slash);
}

/// Makes the creation, renaming or removal of the directory's entries durable.
Result<void> sync_directory(const std::string& directory) {
  const Descriptor opened(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!opened.is_open()) return errno_error(directory);
  // Some file systems (overlayfs, FUSE) cannot sync a directory and return EINVAL.
  if (::fsync(opened.get()) != 0 && errno != EINVAL) return errno_error(directory);
  return {};
}

/// Gives `to` the SELinux label of the file `path`, or of its directory if there is no such file.
/// The policy would choose a label for a service's files, which their readers may not be allowed to
/// open. Does nothing if there is no label or the policy forbids it.
void copy_security_label(const std::string& path, int to) {
  constexpr const char* kAttribute = "security.selinux";
  std::array<char, 1024> label;
  ssize_t size = ::lgetxattr(path.c_str(), kAttribute, label.data(), label.size());
  if (size < 0 && errno == ENOENT)
    size = ::getxattr(parent_directory(path).c_str(), kAttribute, label.data(), label.size());
  if (size > 0) ::fsetxattr(to, kAttribute, label.data(), static_cast<std::size_t>(size), 0);
}

Result<void> write_and_rename(int descriptor, const std::string& temporary, const std::string& path,
                              std::string_view text, std::uint32_t mode,
                              std::optional<std::uint32_t> group) {
  if (group && ::fchown(descriptor, ::geteuid(), *group) != 0) return errno_error(temporary);
  if (::fchmod(descriptor, static_cast<mode_t>(mode)) != 0) return errno_error(temporary);
  copy_security_label(path, descriptor);
  auto written = write_all(descriptor, text);
  if (!written) return std::move(written).error().within(path);
  if (::fsync(descriptor) != 0) return errno_error(temporary);
  if (::rename(temporary.c_str(), path.c_str()) != 0) return errno_error(path);
  return sync_directory(parent_directory(path));
}

}  // namespace

Result<std::optional<std::string>> read_file(const std::string& path, Bytes max) {
  // Without O_NONBLOCK, opening a FIFO that has no writer would block.
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!file.is_open()) {
    if (errno == ENOENT || errno == ENOTDIR) return std::optional<std::string>{};
    return errno_error(path);
  }
  struct stat info {};
  if (::fstat(file.get(), &info) != 0) return errno_error(path);
  if (!S_ISREG(info.st_mode) && !S_ISDIR(info.st_mode)) {
    return Error{Code::Invalid, path + ": not a regular file"};
  }
  std::string text;
  std::array<char, 4096> buffer;
  for (;;) {
    const ssize_t bytes_read = ::read(file.get(), buffer.data(), buffer.size());
    if (bytes_read < 0 && errno == EINTR) continue;
    if (bytes_read < 0) return errno_error(path);
    if (bytes_read == 0) return std::optional(std::move(text));
    text.append(buffer.data(), static_cast<std::size_t>(bytes_read));
    if (text.size() > max.count) {
      return Error{Code::Invalid, path + ": larger than " + format_bytes(max)};
    }
  }
}

Result<std::string> read_required_file(const std::string& path) {
  ASSIGN_OR_RETURN(auto text, read_file(path));
  if (!text) return Error{Code::NotFound, path + ": no such file"};
  return std::move(*text);
}

Result<void> write_all(int descriptor, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(descriptor, text.data(), text.size());
    // A child can make a shared descriptor non-blocking, as ssh does with stderr.
    if (written < 0 && errno == EAGAIN) {
      pollfd writable{descriptor, POLLOUT, 0};
      ::poll(&writable, 1, -1);
      continue;
    }
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return errno_error("write");
    text.remove_prefix(static_cast<std::size_t>(written));
  }
  return {};
}

Result<void> replace_file(const std::string& path, std::string_view text, std::uint32_t mode,
                          std::optional<std::uint32_t> group) {
  RETURN_IF_ERROR(make_directory(parent_directory(path)));
  std::string temporary = path + ".XXXXXX";
  const Descriptor file(::mkostemp(temporary.data(), O_CLOEXEC));
  if (!file.is_open()) return errno_error(temporary);
  auto written = write_and_rename(file.get(), temporary, path, text, mode, group);
  if (!written) ::unlink(temporary.c_str());
  return written;
}

Result<void> sync_file_system(const std::string& directory) {
  const Descriptor opened(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!opened.is_open() || ::syncfs(opened.get()) != 0) return errno_error(directory);
  return {};
}

Result<void> remove_file(const std::string& path) {
  if (::unlink(path.c_str()) != 0) {
    if (errno == ENOENT || errno == ENOTDIR) return {};
    return errno_error(path);
  }
  return sync_directory(parent_directory(path));
}

Result<void> make_directory(const std::string& path, std::uint32_t mode) {
  struct stat info {};
  if (::stat(path.c_str(), &info) == 0) {
    if (S_ISDIR(info.st_mode)) return {};
    return Error{Code::Unavailable, path + ": exists but is not a directory"};
  }
  const std::string parent = parent_directory(path);
  if (parent != path) {
    RETURN_IF_ERROR(make_directory(parent));
  }
  // Pass the final mode here too. After a crash before chmod(), nothing would correct it.
  if (::mkdir(path.c_str(), static_cast<mode_t>(mode)) != 0) {
    if (errno == EEXIST) return {};
    return errno_error(path);
  }
  // Override the umask.
  if (::chmod(path.c_str(), static_cast<mode_t>(mode)) != 0) return errno_error(path);
  return sync_directory(parent);
}

Result<std::optional<std::vector<std::string>>> list_directory(const std::string& path) {
  const auto close = [](DIR* directory) { ::closedir(directory); };
  const std::unique_ptr<DIR, decltype(close)> directory(::opendir(path.c_str()), close);
  if (directory == nullptr) {
    if (errno == ENOENT || errno == ENOTDIR) return std::optional<std::vector<std::string>>{};
    return errno_error(path);
  }
  std::vector<std::string> names;
  errno = 0;
  while (const dirent* entry = ::readdir(directory.get())) {
    const std::string_view name(entry->d_name);
    if (name != "." && name != "..") names.emplace_back(name);
  }
  if (errno != 0) return errno_error(path);
  std::sort(names.begin(), names.end());
  return std::optional(std::move(names));
}

Result<FileLock> FileLock::try_acquire(const std::string& path) {
  RETURN_IF_ERROR(make_directory(parent_directory(path)));
  Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!file.is_open()) return errno_error(path);
  if (::flock(file.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno == EWOULDBLOCK) return Error{Code::Unavailable, path + ": locked by another process"};
    return errno_error(path);
  }
  return FileLock(file.release());
}

FileLock::FileLock(FileLock&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)) {}

FileLock& FileLock::operator=(FileLock&& other) noexcept {
  std::swap(descriptor_, other.descriptor_);
  return *this;
}

FileLock::~FileLock() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

}  // namespace skep
