// The CRC-32 of zlib, with which MariaDB checksums binlog events.

#pragma once

#include <zlib.h>

#include <cstdint>
#include <string_view>

namespace skep::backup::binlog {

/// Returns the checksum of `bytes`. To continue a checksum, pass it as `previous`.
inline std::uint32_t crc32(std::string_view bytes, std::uint32_t previous = 0) {
  if (bytes.empty()) return previous;  // Given a null pointer, zlib would start over.
  const auto* data = reinterpret_cast<const Bytef*>(bytes.data());
  return static_cast<std::uint32_t>(::crc32_z(previous, data, bytes.size()));
}

}  // namespace skep::backup::binlog
