// Reason codes: stable identifiers for conditions, waits and refusals.
//
// Code, scripts and alert rules match on these codes. Messages are for people and may change. The
// names are a public interface: add new ones freely, but do not rename a released code or change
// its meaning.
//
// The codes are listed by subject in common/reasons/. They are constants rather than enumerators,
// so that a new one recompiles only the users of its list.

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace skep {

/// Codes are stored and sent by name, never by number. They sort in the order of their lists.
enum class ReasonCode : std::uint16_t {};

namespace Reason {  // NOLINT(readability-identifier-naming): used like an enumeration.

/// No reason applies. This is the default value.
inline constexpr ReasonCode None{};  // NOLINT(readability-identifier-naming)

}  // namespace Reason

/// Defines a code. Each list has its own number, `kList`.
#define REASON(name) inline constexpr ReasonCode name{kList * 1000 + __LINE__};

/// Returns the name of the code, as it appears in JSON, alerts and metrics.
std::string_view to_string(ReasonCode reason);

/// The inverse of to_string(). Returns nullopt for a name that this version does not know.
std::optional<ReasonCode> parse_reason(std::string_view name);

/// Returns all codes, in order.
std::vector<ReasonCode> all_reasons();

}  // namespace skep
