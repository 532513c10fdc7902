// Decisions about the binary logs on a member's own disk.

#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "common/units.h"

namespace skep::backup {

/// Returns how many of the oldest logs to delete. `sizes` ends with the open log, which stays.
///
/// The logs may use `limit`, but no more than they leave `available` on the volume. The newest
/// closed log may exceed `limit`, so that one very large transaction can still be archived.
std::size_t binlogs_to_purge(std::span<const Bytes> sizes, Bytes limit, Bytes available);

/// Returns a round GTID sequence number above all that are `known`, which include the previous
/// result. Since then, no member can have used more numbers than Galera's `seqno`.
///
/// Numbers that are very far above the others were chosen by a client, and are ignored. The result
/// is then so far below them that the cluster will not use them again.
std::uint64_t aligned_sequence(std::vector<std::uint64_t> known, std::uint64_t seqno);

}  // namespace skep::backup
