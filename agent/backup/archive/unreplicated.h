// Exports what a former primary has committed after the last transaction that its successor has.

#pragma once

#include <cstdint>
#include <string>

#include "agent/backup/binlog/event_reader.h"
#include "common/result.h"

namespace skep::backup {

/// Passes one binlog to `sink`, with the transactions of the cluster's `domain` that follow the
/// number `replicated` in the binlogs in `directory`. Internal ones are left out. Returns how many
/// there are.
///
/// Fails like `sink` or read_binlog(), or with Reason::BinlogGap if the binlogs do not reach back
/// that far. `sink` gets nothing before all files have been read once.
Result<std::uint64_t> export_unreplicated(const std::string& directory, std::uint32_t domain,
                                          std::uint64_t replicated, const binlog::Sink& sink);

}  // namespace skep::backup
