// Passes the output of mariadb-backup on, and reads the backup's position from it.

#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "agent/backup/mariadb/backup_files.h"
#include "common/result.h"
#include "common/time.h"
#include "common/units.h"
#include "protocol/mariadb/position.h"

namespace skep::backup {

/// What has passed so far.
struct StreamSummary {
  Bytes size;
  std::optional<protocol::Position> position;
  std::optional<BinlogCoordinates> binlog;  // Unset without binlogs.
  std::string info{};     // The start of mariadb_backup_info, which is among the last files.
  std::string options{};  // The start of backup-my.cnf.
  std::set<std::string> open_files{};  // Their ends are still to come.
};

/// Called before each chunk, which is at most about 10 MiB. An error stops the stream.
using StreamObserver = std::function<Result<void>(const StreamSummary&)>;

using PathCheck = std::function<Result<void>(std::string_view path)>;

/// Moves an mbstream archive from one pipe to another. Fails with Code::Corrupt if it is malformed
/// or ends within a chunk. Each time that `to` has accepted nothing for `stall_timeout`, it fails
/// with Code::TimedOut unless `may_wait` returns true. If `check_path` is set, it gets the name of
/// each file before `to` does.
Result<StreamSummary> forward_mbstream(int from, int to, Duration stall_timeout,
                                       const std::function<bool()>& may_wait,
                                       const StreamObserver& observe,
                                       const PathCheck& check_path = {});

}  // namespace skep::backup
