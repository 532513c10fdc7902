// Detects that Galera stopped a member because it was ahead of the cluster ("Reversing history").

#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "agent/clients/database.h"
#include "agent/effects/effect.h"

namespace skep::agent::datadir {

/// Galera's report that the member's seqno was higher than the cluster's.
struct Reversal {
  database::Ahead ahead;
  std::string source;  // Path of the file that reports it.
};

/// Parses a wsrep status file. Unlike the log, it escapes newlines and delimits each message, so
/// text from a client cannot pose as a message of Galera's (galera.md 1.6).
std::optional<database::Ahead> parse_reversal(std::string_view status_file);

/// Returns two reads: the status file, and its copy in the data directory, which survives a reboot.
std::array<ReadFile, 2> reversal_sources(const protocol::NodeSpec& spec);

/// Evaluates the results of reversal_sources(). A file that cannot be read reports nothing.
std::optional<Reversal> read_reversal(const protocol::NodeSpec& spec,
                                      const EffectResult& status_file, const EffectResult& copy);

/// Returns the next step in recording the reversal of a stopped member. The first step writes the
/// marker file skep-ahead in the data directory. Once that exists (`recorded`), the second removes
/// Reversal::source, so that the same report is not recorded again.
Effect record_reversal(const protocol::NodeSpec& spec, const Reversal& reversal, bool recorded);

}  // namespace skep::agent::datadir
