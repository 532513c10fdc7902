// The space that a job needs on a node's volume to restore a backup.

#pragma once

#include <algorithm>

#include "common/units.h"

namespace skep::protocol {

/// The limits of the redo log with which a restored copy replays binlogs.
inline constexpr Bytes kMinScratchRedoLog = mib(64);
inline constexpr Bytes kMaxScratchRedoLog = gib(4);

/// Returns the size of a backup's `data` with the files of the server that replays `binlogs` on it.
/// The replay may add rows beyond that.
constexpr Bytes restored_copy_size(Bytes data, Bytes binlogs) {
  constexpr Bytes kTemporaryFiles = mib(96);  // The temporary tablespace and a relay log.
  const Bytes redo_log =
      std::clamp(Bytes{binlogs.count / 2}, kMinScratchRedoLog, kMaxScratchRedoLog);
  return {data.count + redo_log.count + kTemporaryFiles.count};
}

}  // namespace skep::protocol
