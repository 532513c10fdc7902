#include "agent/runtime/executor/files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "agent/runtime/executor/pinned_path.h"
#include "common/files.h"

namespace skep::agent::executor {

Result<FileContents> read(const ReadFile& file) {
  const auto path = PinnedPath::open(file.path);
  if (!path && path.error().code == Code::NotFound) return FileContents{};
  if (!path) return path.error();
  ASSIGN_OR_RETURN(auto text, path->translate(read_file(path->get(), file.max_size)));
  return FileContents{std::move(text)};
}

Result<void> replace(const ReplaceFile& file) {
  ASSIGN_OR_RETURN(const auto path, PinnedPath::open_parent(file.path));
  struct stat info {};
  const int flags = path.is_pinned() ? AT_SYMLINK_NOFOLLOW : 0;
  const bool exists = ::fstatat(AT_FDCWD, path.get().c_str(), &info, flags) == 0;
  const std::uint32_t mode = exists && !file.group ? file.mode & info.st_mode : file.mode;
  return path.translate(replace_file(path.get(), file.text, mode, file.group));
}

Result<void> remove(const RemoveFile& file) {
  if (!file.sync_first.empty()) {
    RETURN_IF_ERROR(sync_file_system(file.sync_first));
  }
  const auto path = PinnedPath::open_parent(file.path);
  if (!path && path.error().code == Code::NotFound) return {};
  if (!path) return path.error();
  return path->translate(remove_file(path->get()));
}

Result<void> make(const MakeDirectory& directory) {
  ASSIGN_OR_RETURN(const auto entry, PinnedPath::open_parent(directory.path));
  if (!entry.is_pinned()) {
    RETURN_IF_ERROR(make_directory(directory.path, directory.mode));
  } else if (::mkdir(entry.get().c_str(), directory.mode) != 0 && errno != EEXIST) {
    return Error{Code::Unavailable, directory.path + ": mkdir: " + std::strerror(errno)};
  }
  ASSIGN_OR_RETURN(const auto pinned, PinnedPath::open(directory.path));
  const std::string path = pinned.get() + "/.";  // Anything but a directory fails.
  if (directory.owner && ::chown(path.c_str(), *directory.owner, *directory.owner) != 0) {
    return Error{Code::Unavailable, directory.path + ": chown: " + std::strerror(errno)};
  }
  // chown() clears the set-id bits, so the mode is set last.
  if (::chmod(path.c_str(), static_cast<mode_t>(directory.mode)) != 0) {
    return Error{Code::Unavailable, directory.path + ": chmod: " + std::strerror(errno)};
  }
  return {};
}

Result<DirectoryListing> list(const ListDirectory& directory) {
  const auto path = PinnedPath::open(directory.path);
  if (!path && path.error().code == Code::NotFound) return DirectoryListing{};
  if (!path) return path.error();
  ASSIGN_OR_RETURN(auto names, path->translate(list_directory(path->get())));
  return DirectoryListing{std::move(names)};
}

}  // namespace skep::agent::executor
