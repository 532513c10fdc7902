// Host name validation.

#pragma once

#include <string>
#include <string_view>

namespace skep::coordinator::config {

/// Returns whether `text` is an RFC 1123 label: up to 63 lower-case letters, digits and inner
/// hyphens, with at least one letter.
bool is_host_name(std::string_view text);

/// Returns a similar valid host name ("sw_3" becomes "sw-3"), or "" if there is none.
std::string suggest_host_name(std::string_view text);

}  // namespace skep::coordinator::config
