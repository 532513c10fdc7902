// The protocol version. A new field raises the minor version; any other change raises the major.

#pragma once

#include <cstdint>

namespace skep::protocol {

constexpr std::uint32_t kVersionMajor = 2;
constexpr std::uint32_t kVersionMinor = 2;

/// Returns a version as it is encoded in an envelope.
constexpr std::uint32_t make_version(std::uint32_t major, std::uint32_t minor) {
  return major * 256 + minor;
}

constexpr std::uint32_t kVersion = make_version(kVersionMajor, kVersionMinor);

/// Returns whether a message can be read: it has our major version, and is not from beyond the next
/// minor one.
constexpr bool is_readable(std::uint64_t version) {
  return version / 256 == kVersionMajor && version <= kVersion + 1;
}

/// The format version of the state and spec files on a node. Skep 0.1 counts as format 1.
constexpr std::uint32_t kStateFormat = 2;

}  // namespace skep::protocol
