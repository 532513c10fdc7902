// SHA-256 hashing.

#pragma once

#include <string>
#include <string_view>

namespace skep {

/// Returns the digest of `text` as 64 lower-case hex digits.
std::string sha256(std::string_view text);

}  // namespace skep
