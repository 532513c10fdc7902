// Sentinel: a row every so often through one member of a view, read on all after a causal wait: the
// content is compared, not words (galera.md 10.6).  Pure.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "protocol/messages.h"

namespace skep::agent::sentinel {

/// To read the rows; as the writer, to write one first; and where the table was missing, to make
/// it.
RunSql checksum_query(const std::string& socket, const std::string& node, bool writes, bool creates_table);

/// Where no row is wanted: what is committed here, after the same wait.
RunSql seqno_query(const std::string& socket);

/// The table, or the schema it lies in, is not there: a busy group is no reason to make it again.
bool is_table_missing(const EffectResult& result);

/// Nothing where it could not be read.
std::optional<protocol::Sentinel> read(const EffectResult& result);

}  // namespace skep::agent::sentinel
