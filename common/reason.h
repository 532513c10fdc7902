// Reason codes: stable identifiers for conditions, waits and refusals.
//
// Code, scripts and alert rules match on these codes. Messages are for people and may change.

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace skep {

/// The codes are listed in common/reasons.def. They are stored and sent by name, never by number.
enum class Reason : std::uint16_t {
#define REASON(name) name,
#include "common/reasons.def"
#undef REASON
};

/// Returns the name of the enumerator, as it appears in JSON, alerts and metrics.
std::string_view to_string(Reason reason);

/// The inverse of to_string(). Returns nullopt for a name that this version does not know.
std::optional<Reason> parse_reason(std::string_view name);

}  // namespace skep
