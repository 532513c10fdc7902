// A type for sizes in bytes, with parsing and formatting.

#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/result.h"

namespace skep {

struct Bytes {
  std::uint64_t count = 0;
  auto operator<=>(const Bytes&) const = default;
};

constexpr Bytes kib(std::uint64_t n) {
  return {n << 10U};
}
constexpr Bytes mib(std::uint64_t n) {
  return {n << 20U};
}
constexpr Bytes gib(std::uint64_t n) {
  return {n << 30U};
}

/// Parses an integer with a unit, such as "80GiB", "512 MiB" or "10GB". Fails with Code::Invalid
/// and suggests a correction.
Result<Bytes> parse_bytes(std::string_view text);

/// Returns the size in binary units, such as "512 B" or "8.0 GiB".
std::string format_bytes(Bytes bytes);

}  // namespace skep
