// Atomic and durable operations on files and directories.
//
// Unless noted otherwise, a system error is Code::NotFound for ENOENT and Code::Unavailable for the
// rest. The message names the path.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/units.h"

namespace skep {

/// Returns the content of a file, or nullopt if it does not exist. Fails with Code::Invalid if it
/// is larger than `max`, or is a pipe or device, which could block forever.
Result<std::optional<std::string>> read_file(const std::string& path, Bytes max = mib(16));

/// Like read_file(), but fails with Code::NotFound if the file does not exist.
Result<std::string> read_required_file(const std::string& path);

/// Writes all of `text` to a blocking descriptor, even if a signal interrupts the write.
Result<void> write_all(int descriptor, std::string_view text);

/// Creates or replaces a file atomically and syncs it to disk. Readers see either the old or the
/// new content, also after a power cut. Creates missing parents and keeps the SELinux label.
Result<void> replace_file(const std::string& path, std::string_view text, std::uint32_t mode = 0644,
                          std::optional<std::uint32_t> group = {});

/// Removes a file and syncs its directory. Succeeds if the file does not exist.
Result<void> remove_file(const std::string& path);

/// Flushes all pending writes of the file system that contains `directory`.
Result<void> sync_file_system(const std::string& directory);

/// Creates a directory and its parents, ignoring the umask. Leaves an existing one unchanged.
Result<void> make_directory(const std::string& path, std::uint32_t mode = 0755);

/// Returns the sorted names of the entries, or nullopt if the directory does not exist.
Result<std::optional<std::vector<std::string>>> list_directory(const std::string& path);

/// An exclusive lock on a file, held until the object is destroyed or the process exits.
class FileLock {
 public:
  /// Creates the file if needed and locks it. Fails with Code::Unavailable if it is already locked.
  static Result<FileLock> try_acquire(const std::string& path);
  FileLock(FileLock&& other) noexcept;
  FileLock& operator=(FileLock&& other) noexcept;
  FileLock(const FileLock&) = delete;
  FileLock& operator=(const FileLock&) = delete;
  ~FileLock();

 private:
  explicit FileLock(int descriptor) : descriptor_(descriptor) {}
  int descriptor_ = -1;
};

}  // namespace skep
