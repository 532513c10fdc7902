// Decisions about the binary logs on a member's own disk.

#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "common/units.h"

namespace skep::backup {

/// Returns how many of the oldest logs to delete. `sizes` ends with the open log, which stays.
///
/// The logs may use `limit`, but no more than they leave `available` on the volume. The newest
/// closed log may exceed `limit`, so that one very large transaction can still be archived.
std::size_t binlogs_to_purge(std::span<const Bytes> sizes, Bytes limit, Bytes available);

/// Returns a round GTID sequence number that no member has reached. `highest_known` is at least the
/// previous result. Since then, no member can have used more numbers than Galera's `seqno`.
std::uint64_t aligned_sequence(std::uint64_t highest_known, std::uint64_t seqno);

}  // namespace skep::backup
