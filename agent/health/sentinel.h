// Queries for the sentinel table, a small table that Skep keeps to test replication. One member
// periodically inserts a row. All members checksum the table with a causal read, which first waits
// for earlier writes to be applied (wsrep_sync_wait). This finds divergence that wsrep status
// misses (galera.md 10.6).

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "protocol/messages.h"

namespace skep::agent::sentinel {

/// Returns the query that checksums the table. With `writes`, it first inserts a row and prunes old
/// ones. With `repairs`, it begins by creating the table again unless that is intact.
RunSql checksum_query(const std::string& socket, const std::string& node, bool writes,
                      bool repairs);

/// Returns a causal read of the seqno alone, for clusters that disable the sentinel table.
RunSql seqno_query(const std::string& socket);

/// Returns how many transactions a checksum_query() that writes has committed, given its result.
std::uint64_t commits_of_write(const protocol::Sentinel& after);

/// Returns whether the table is missing or not intact. Other failures must not trigger DDL.
bool is_table_missing(const EffectResult& result);

/// Parses the result of either query. Returns nullopt if it failed or is malformed.
std::optional<protocol::Sentinel> read(const EffectResult& result);

}  // namespace skep::agent::sentinel
