#include "agent/cmd/db_start/safe_files.h"

#include <dirent.h>
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>

#include "agent/cmd/db_start/process.h"
#include "common/descriptor.h"

namespace skep::agent::db_start {
namespace {

constexpr std::size_t kMaxFileBytes = 65'536;

Descriptor open_no_follow(const std::string& path, int flags) {
  Descriptor file(::open(path.c_str(), flags | O_NOFOLLOW | O_CLOEXEC, 0640));
  require(file.is_open(), path);
  return file;
}

void sync_parent(const std::string& path) {
  const std::string parent = path.substr(0, path.rfind('/') + 1);
  const Descriptor directory = open_no_follow(parent, O_RDONLY | O_DIRECTORY);
  // Some file systems cannot sync a directory and return EINVAL.
  require(::fsync(directory.get()) == 0 || errno == EINVAL, parent);
}

}  // namespace

std::optional<FileStatus> status_of(const std::string& path) {
  FileStatus status{};
  if (::lstat(path.c_str(), &status) == 0) return status;
  require(errno == ENOENT, path);
  return std::nullopt;
}

std::vector<std::string> list_names(const std::string& directory) {
  DIR* stream = ::fdopendir(open_no_follow(directory, O_RDONLY | O_DIRECTORY).release());
  require(stream != nullptr, directory);
  std::vector<std::string> names;
  for (errno = 0; const dirent* entry = ::readdir(stream); errno = 0) {
    const std::string_view name = entry->d_name;
    if (name != "." && name != "..") names.emplace_back(name);
  }
  require(errno == 0, directory);
  ::closedir(stream);
  std::ranges::sort(names);
  return names;
}

void visit_tree(const std::string& directory,
                const std::function<void(const std::string& path, const FileStatus&)>& visit) {
  for (std::vector pending{directory}; !pending.empty();) {
    const std::string parent = pending.back();
    pending.pop_back();
    for (const std::string& name : list_names(parent)) {
      const std::string path = parent + "/" + name;
      const auto status = status_of(path);
      if (!status) continue;
      visit(path, *status);
      if (S_ISDIR(status->st_mode)) pending.push_back(path);
    }
  }
}

std::optional<std::string> read_regular_file(const std::string& path) {
  const auto status = status_of(path);
  if (!status || !S_ISREG(status->st_mode)) return std::nullopt;
  const Descriptor file = open_no_follow(path, O_RDONLY | O_NONBLOCK);
  std::string text(kMaxFileBytes, '\0');
  const ssize_t size = ::read(file.get(), text.data(), text.size());
  require(size >= 0, path);
  return text.substr(0, static_cast<std::size_t>(size));
}

void write_durably(const std::string& path, std::string_view text, std::optional<Owner> owner,
                   mode_t mode) {
  const std::string temporary = path + ".new";
  remove_durably(temporary);
  const Descriptor file = open_no_follow(temporary, O_WRONLY | O_CREAT | O_EXCL);
  require(::fchmod(file.get(), mode) == 0, temporary);
  if (owner) require(::fchown(file.get(), owner->user, owner->group) == 0, temporary);
  while (!text.empty()) {
    const ssize_t written = ::write(file.get(), text.data(), text.size());
    require(written > 0, temporary);
    text.remove_prefix(static_cast<std::size_t>(written));
  }
  require(::fsync(file.get()) == 0, temporary);
  require(::rename(temporary.c_str(), path.c_str()) == 0, path);
  sync_parent(path);
}

void remove_durably(const std::string& path) {
  if (::unlink(path.c_str()) == 0) return sync_parent(path);
  require(errno == ENOENT, path);
}

void move_durably(const std::string& from, const std::string& to) {
  if (status_of(to)) exit_with(datadir::StartExit::SystemError, to + " already exists");
  require(::rename(from.c_str(), to.c_str()) == 0, from);
  sync_parent(to);
  sync_parent(from);
}

void ensure_directory(const std::string& path) {
  if (const auto status = status_of(path); status && S_ISDIR(status->st_mode)) return;
  require(::mkdir(path.c_str(), 0750) == 0, path);
  sync_parent(path);
}

}  // namespace skep::agent::db_start
