// Decides how far retention believes the clock.

#pragma once

#include "agent/backup/catalog/catalog.h"
#include "protocol/spec/backup.h"

namespace skep::backup {

/// Returns `clock` minus the recent periods in which nothing was archived. It equals `clock` again
/// once `keep.binlogs` has passed without such a period.
///
/// A running cluster archives something every few minutes, even if it is idle. A clock that jumps
/// ahead therefore leaves a period without binlogs, as long as the jump. So does an outage, and
/// after that it is just as wrong to expire what there is. Without binlogs, the same applies to a
/// period in which scheduled backups are missing.
Utc confirmed_time(const Catalog& catalog, const protocol::BackupSpec& spec, Utc clock);

}  // namespace skep::backup
