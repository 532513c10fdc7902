// Keeps a backup running while its upload stalls.
//
// mariadb-backup writes the redo log into the same stream as the data. If nobody reads that stream,
// a busy member soon overwrites redo log that has not been copied, and the whole backup is lost.

#pragma once

#include <functional>
#include <stop_token>
#include <string>

#include "common/result.h"
#include "common/time.h"
#include "common/units.h"

namespace skep::backup {

struct SpoolSettings {
  std::string directory;  // For a file without a name.
  Duration stall_time;    // Spooling begins when the output has accepted nothing for this long.
  /// Returns whether a spool of this size may grow. Otherwise the input has to wait.
  std::function<bool(Bytes)> may_grow;
};

/// Moves everything from one pipe to another, in order, and makes `to` non-blocking. While `to`
/// stalls, the input goes into a file. Afterwards it is read at half the output's rate until that
/// file is empty. After `stop`, it fails within the stall time.
Result<void> move_with_spool(int from, int to, const SpoolSettings& settings,
                             const std::stop_token& stop);

}  // namespace skep::backup
