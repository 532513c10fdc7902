// Writes the transactions between a backup and a restore target as one binlog.

#pragma once

#include <cstdint>
#include <functional>

#include "agent/backup/archive/resolve.h"

namespace skep::backup {

/// Receives the size of the segments that are finished, and of all segments.
using ReplayProgress = std::function<void(Bytes done, Bytes total)>;

/// Writes each transaction of `plan` once to the blocking `descriptor`, and returns their number.
/// Fails like the repository, or with Reason::BinlogArchiveMismatch. Events are verified as they
/// pass, so whatever was replayed must then be discarded.
Result<std::uint64_t> write_replay(Repository& repository, const RestorePlan& plan, int descriptor,
                                   const ReplayProgress& progress = {});

}  // namespace skep::backup
