// Copies a consistent snapshot of the source into the cluster.

#pragma once

#include <string>

#include "coordinator/import/live/definitions.h"
#include "coordinator/import/live/position.h"
#include "protocol/mariadb/tables.h"

namespace skep::coordinator::live_import {

struct SourceSnapshot {
  SourcePosition position;
  protocol::Tables tables;
};

/// Returns a value that changes with the server's definitions and accounts.
Result<std::string> read_ddl_marker(SqlSession& source);

/// Like start_source_snapshot(). Also fails with Reason::ImportSourceBusy if the definitions may
/// have changed since `ddl_marker` was read.
Result<SourceSnapshot> start_snapshot(SqlSession& source, const ServerFacts& facts,
                                      const std::string& ddl_marker);

/// Creates the definitions through `member`, replacing those of an earlier attempt, and copies the
/// rows of the snapshot in small transactions.
Result<void> copy_snapshot(SqlSession& source, const SourceSnapshot& snapshot,
                           const Definitions& definitions, const Member& member,
                           const OnProgress& on_progress);

}  // namespace skep::coordinator::live_import
