// Summarizes the member's log. The results are only for display, as clients can forge log lines.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/messages.h"

namespace skep::agent::galera {

/// How many lines to read: enough for a complete join, including its state transfer.
constexpr std::uint32_t kLogLines = 400;

/// Describes a starting member's progress from its log, for display after "MariaDB is ".
std::string describe_phase(const std::vector<std::string>& log);

/// Returns how the member joined, or nullopt if the log no longer reaches back to its start.
std::optional<protocol::TransferKind> transfer_kind(const std::vector<std::string>& log);

}  // namespace skep::agent::galera
