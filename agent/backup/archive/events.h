// Searches the archived binlogs for a statement or a table name.

#pragma once

#include "agent/backup/repository/repository.h"
#include "protocol/backup/events.h"

namespace skep::backup {

/// Searches all timelines, newest first, and leaves out writes to Skep's own schema. Skips a
/// damaged segment, unless a restore relies on it and the damage is not on record yet. Fails like
/// the repository, or with Reason::BinlogArchiveMismatch.
Result<protocol::ArchivedEvents> find_events(Repository& repository, const Catalog& catalog,
                                             const protocol::EventQuery& query);

}  // namespace skep::backup
