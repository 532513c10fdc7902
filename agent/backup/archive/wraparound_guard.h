// Keeps a member's crash recovery working after a client has made its GTIDs wrap around.
//
// MariaDB logs the sequence number 0, but takes it for corruption when it recovers from a crash. It
// then rolls back later commits in that file. So such a file must not remain the current one.

#pragma once

#include <string>

#include "agent/backup/archive/binlog_files.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

class WraparoundGuard {
 public:
  /// Reads what the newest binlog in `directory` has gained. Returns whether it has the number 0.
  bool must_rotate(const std::string& directory);

  /// Makes the member start a new binlog if it must. Call this about every second.
  void step(const protocol::BackupPaths& paths);

 private:
  BinlogPosition position_;
  bool has_zero_ = false;  // Before `position_`, in the same file.
};

}  // namespace skep::backup
