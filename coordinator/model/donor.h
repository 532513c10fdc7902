// Donor: a joiner whose state transfer failed knows that it failed; why is in its donor's log.
// Pure.

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "common/time.h"
#include "coordinator/model/fleet.h"

namespace skep::coordinator {

/// A transfer that fails is noticed by its donor first, which is Synced again at once.
inline constexpr Duration kMaxDonorAge{60'000};
/// Lines of a donor's log that are asked for, and how many of them, how long, are shown.
inline constexpr std::uint32_t kDonorLogLines = 200;
inline constexpr std::size_t kMaxDonorEvidenceLines = 4;
inline constexpr std::size_t kMaxDonorLineLength = 240;

/// The report tells of a transfer that was cut short since `before`; null: nothing was known yet.
bool has_new_transfer_failure(const ReconcilerStatus* before, const protocol::Report& report);

/// Who was last seen to give, and not long ago; null where nobody speaks who was.
NodeState* find_recent_donor(Fleet& fleet, const NodeId& joiner, Tick now);

/// What an operator asks for: the last `kDonorLog` lines of its member.
protocol::LogRequest donor_log_request(const NodeId& donor);

/// The lines of it that tell of a transfer, the newest last: "its donor sw1: ...".
std::vector<std::string> donor_evidence(const NodeId& donor, const std::vector<std::string>& log);

}  // namespace skep::coordinator
