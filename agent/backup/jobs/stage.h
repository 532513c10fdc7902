// Turns a restored copy into the data directory from which a new timeline is bootstrapped.

#pragma once

#include <string>

#include "agent/backup/jobs/restored_copy.h"

namespace skep::backup {

/// Gives the copy a new state UUID and the identity of `site`, ends its container, and renames it
/// to `to`. `copy.result` must have the series and the old position, and gets the new one and the
/// size.
Result<void> publish_copy(RestoredCopy& copy, protocol::SiteNumber site, const std::string& to);

}  // namespace skep::backup
