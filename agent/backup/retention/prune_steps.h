// Divides a prune into steps. restic deletes only under an exclusive lock, so the binlogs can be
// uploaded only between them.

#pragma once

#include <optional>
#include <string_view>

#include "common/time.h"
#include "common/units.h"

namespace skep::backup {

/// How much the first step may copy out of files that are only partly unused.
inline constexpr Bytes kFirstRepackSize = gib(1);
/// The same if each step has to rebuild the index first, so that there should be few of them.
inline constexpr Bytes kFirstGuardedRepackSize = gib(8);

/// Returns the limit for the next step, or nullopt if the prune is complete. The last step had
/// `limit`, printed `report` and took `duration`. Each step reads the whole index, so the steps
/// grow until one takes about half a minute.
std::optional<Bytes> next_repack_size(Bytes limit, std::string_view report, Duration duration);

/// Returns how long to leave the repository to the uploads after it was locked for `duration`.
Duration pause_after_exclusive(Duration duration);

}  // namespace skep::backup
