// What restores and reads of the archive have shown: which points can still be called restorable,
// and which failures the operator has to know about.
//
// Any node can add such a record, so it only ever limits what Skep claims. A restore to a point
// that the operator names is tried all the same, and retention removes nothing because of one.

#pragma once

#include <vector>

#include "agent/backup/catalog/catalog.h"
#include "protocol/backup/list.h"

namespace skep::backup {

/// Returns whether `segment` could not be read at the last attempt.
bool is_damaged(const Catalog& catalog, const SegmentRecord& segment);

/// Returns the successful replay of `backup` that got furthest, or null.
const ReplayRecord* furthest_replay(const Catalog& catalog, const BackupRecord& backup);

/// Returns the last replay of `backup` that failed, or null. A failure no longer counts once a
/// later replay has got past it.
const ReplayRecord* failed_replay(const Catalog& catalog, const BackupRecord& backup);

/// Returns the failures that are still open, oldest first. A failure stays open until what failed
/// works after all, or until a backup that it cannot affect has passed verification. A new backup
/// alone proves nothing, because the cause may still be there.
std::vector<protocol::ListedFailure> open_failures(const Catalog& catalog);

/// Returns the records of replays and reads that none of the above depends on any more.
std::vector<SnapshotId> superseded_evidence(const Catalog& catalog);

}  // namespace skep::backup
