// Base64 with the standard alphabet and padding (RFC 4648, section 4).

#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace skep {

/// Returns `bytes` encoded on a single line. `bytes` must be smaller than 1 GiB.
std::string encode_base64(std::string_view bytes);

/// Decodes `text`, ignoring whitespace. Returns nullopt if it is malformed or 1 GiB or larger.
std::optional<std::string> decode_base64(std::string_view text);

}  // namespace skep
