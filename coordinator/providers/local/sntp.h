// A minimal SNTP server (RFC 5905). Pure.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/time.h"

namespace skep::coordinator::local {

/// Returns the response packet, or nullopt if `request` is not a version 3 or 4 client request.
std::optional<std::string> sntp_response(std::string_view request, Utc now);

}  // namespace skep::coordinator::local
