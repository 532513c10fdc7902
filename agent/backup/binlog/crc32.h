// The CRC-32 of zlib, with which MariaDB checksums binlog events.

#pragma once

#include <cstdint>
#include <string_view>

namespace skep::backup::binlog {

/// Returns the checksum of `bytes`. To continue a checksum, pass it as `previous`.
std::uint32_t crc32(std::string_view bytes, std::uint32_t previous = 0);

}  // namespace skep::backup::binlog
