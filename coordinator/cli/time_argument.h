// Parses the points in time that `skep restore` and `skep backup events` accept. Pure.

#pragma once

#include <string_view>

#include "common/result.h"
#include "common/time.h"

namespace skep::coordinator {

/// Accepts "2026-11-23T14:05:00Z", "2026-11-23 14:05 UTC", "2026-11-23 15:05:00+01:00" and "10m
/// ago". Fails with Code::Invalid for anything else. That includes a time without a zone, because a
/// wrong guess would restore to the wrong hour.
Result<Utc> parse_time_argument(std::string_view text, Utc now);

}  // namespace skep::coordinator
