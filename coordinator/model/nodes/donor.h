// Finds the cause of a failed Galera state transfer. The joiner (the receiving node) only knows
// that it failed; the cause is in the log of the donor (the sending node).

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "common/time.h"
#include "coordinator/model/nodes/fleet.h"

namespace skep::coordinator {

/// How long a former donor is remembered. It is Synced again before the joiner reports the failure.
inline constexpr Duration kMaxDonorAge{60'000};
/// How many log lines are requested, how many are shown, and the maximum bytes of each.
inline constexpr std::uint32_t kDonorLogLines = 200;
inline constexpr std::size_t kMaxDonorEvidenceLines = 4;
inline constexpr std::size_t kMaxDonorLineLength = 240;

/// Returns whether `report` has a transfer failure that `before` lacks. False if `before` is null.
bool has_new_transfer_failure(const ReconcilerStatus* before, const protocol::Report& report);

/// Returns the online node that was most recently a donor, within kMaxDonorAge, or null.
NodeState* find_recent_donor(Fleet& fleet, const NodeId& joiner, Tick now);

/// Returns a request for the end of the donor's MariaDB log.
protocol::LogRequest donor_log_request(const NodeId& donor);

/// Returns the last lines of `log` that concern a transfer, each as "donor sw1: LINE".
std::vector<std::string> donor_evidence(const NodeId& donor, const std::vector<std::string>& log);

}  // namespace skep::coordinator
