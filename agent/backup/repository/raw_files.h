// Reaches the files of a repository without restic, which cannot remove a file that it cannot
// decode, and cannot list the keys unless they let it open the repository.

#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "common/units.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

struct RawFile {
  std::string name;
  Bytes size;
};

/// Supports paths, REST and S3. With SFTP, calls fail with Code::Invalid. Other errors have one of
/// the reasons Repository*. A `directory` is "keys" or "snapshots".
class RawFiles {
 public:
  /// `settings` must outlive the object.
  explicit RawFiles(const protocol::BackupSettings& settings) : settings_(settings) {}

  /// Returns the files that restic would consider: those whose names are 64 hex digits.
  Result<std::vector<RawFile>> list(const std::string& directory) const;

  /// Removes a file. If there is a spool directory, first copies it to set_aside_directory(),
  /// unless it is far too large to be what its name says.
  Result<void> remove(const std::string& directory, const std::string& name) const;
  std::string set_aside_directory() const;

 private:
  const std::string& location() const { return settings_.backup.repository.location; }
  Result<std::vector<RawFile>> list_rest(const std::string& directory) const;
  Result<std::vector<RawFile>> list_s3(const std::string& directory) const;
  Result<std::string> read(const std::string& path) const;
  Result<std::string> request(const char* method, const std::string& url) const;

  const protocol::BackupSettings& settings_;
};

}  // namespace skep::backup
