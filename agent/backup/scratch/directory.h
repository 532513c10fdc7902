// The directory on the data volume in which a job keeps all of its files.

#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <string_view>

#include "common/descriptor.h"
#include "common/result.h"
#include "common/units.h"

namespace skep::backup {

/// The label of every container that uses the directory.
inline constexpr std::string_view kScratchLabel = "skep.backup-job";

/// VOLUME/scratch. It belongs to one job at a time, and is deleted with this object.
class ScratchDirectory {
 public:
  /// Waits until no other job has the directory. Fails with Reason::DiskTooSmall unless `needed`
  /// bytes fit, if that is not zero.
  static Result<std::unique_ptr<ScratchDirectory>> create(const std::string& volume, Bytes needed);

  ScratchDirectory(std::string volume, Descriptor lock);
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;
  ~ScratchDirectory();

  /// These two belong to the database user, so nothing in them can be trusted.
  std::string data() const { return path_ + "/data"; }
  std::string temporary() const { return path_ + "/tmp"; }
  /// Containers can only read this one.
  std::string control() const { return path_ + "/control"; }

  /// Fails with Reason::DiskTooSmall unless `size` more bytes leave the member's reserve free.
  Result<void> check_fits(Bytes size) const;

  /// Fails with Reason::DiskTooSmall if the job must stop so that the member does not run out of
  /// space. After one failure it always fails. Thread-safe.
  Result<void> check_reserve();

  /// Returns the error of check_reserve() if that is why a program failed, and otherwise `error`.
  Error explain(Error error);

 private:
  std::string volume_;
  std::string path_;
  Descriptor lock_;
  Bytes reserve_;
  std::atomic<bool> exhausted_ = false;
};

/// Removes the files and containers of a job that was killed. Leaves a running job alone.
void remove_abandoned_scratch(const std::string& volume);

/// Replaces a file with one that the database user owns, and returns it open for further writes.
/// Does not follow a symbolic link at `path`, and does not sync.
Result<Descriptor> create_database_file(const std::string& path, std::string_view text);

}  // namespace skep::backup
