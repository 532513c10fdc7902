// Passes the output of mariadb-backup on, and reads the backup's position from it.

#pragma once

#include <functional>
#include <optional>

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
};

/// Called before each chunk, which is at most about 10 MiB. An error stops the stream.
using StreamObserver = std::function<Result<void>(const StreamSummary&)>;

/// Moves an mbstream archive from one pipe to another. Fails with Code::Corrupt if it is malformed
/// or ends within a chunk. Each time that `to` has accepted nothing for `stall_timeout`, it fails
/// with Code::TimedOut unless `may_wait` returns true.
Result<StreamSummary> forward_mbstream(int from, int to, Duration stall_timeout,
                                       const std::function<bool()>& may_wait,
                                       const StreamObserver& observe);

}  // namespace skep::backup
