#include "agent/runtime/executor/files.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "common/files.h"

namespace skep::agent::executor {

Result<FileContents> read(const ReadFile& file) {
  auto text = read_file(file.path, file.max_size);
  if (!text) return std::move(text).error();
  return FileContents{std::move(*text)};
}

Result<void> replace(const ReplaceFile& file) {
  struct stat info {};
  const bool exists = ::stat(file.path.c_str(), &info) == 0;
  return replace_file(file.path, file.text, exists ? file.mode & info.st_mode : file.mode);
}

Result<void> remove(const RemoveFile& file) {
  if (!file.sync_first.empty()) {
    if (auto flushed = sync_file_system(file.sync_first); !flushed) return flushed;
  }
  return remove_file(file.path);
}

Result<void> make(const MakeDirectory& directory) {
  auto created = make_directory(directory.path, directory.mode);
  if (!created) return created;
  if (directory.owner && ::chown(directory.path.c_str(), *directory.owner, *directory.owner) != 0) {
    return Error{Code::Unavailable, directory.path + ": chown: " + std::strerror(errno)};
  }
  // chown() clears the set-id bits, so the mode is set last.
  if (::chmod(directory.path.c_str(), static_cast<mode_t>(directory.mode)) != 0) {
    return Error{Code::Unavailable, directory.path + ": chmod: " + std::strerror(errno)};
  }
  return {};
}

Result<DirectoryListing> list(const ListDirectory& directory) {
  auto names = list_directory(directory.path);
  if (!names) return std::move(names).error();
  return DirectoryListing{std::move(*names)};
}

}  // namespace skep::agent::executor
