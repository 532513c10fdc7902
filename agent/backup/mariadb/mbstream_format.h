// The archive that mariadb-backup writes, which is a sequence of chunks.
//
// A chunk starts with the magic, a byte of flags, the type, the length of a path (4 bytes) and the
// path. Numbers are little-endian. Source: MariaDB, extra/mariabackup/xbstream_write.cc.

#pragma once

#include <cstdint>
#include <string_view>

namespace skep::backup {

inline constexpr std::string_view kChunkMagic = "XBSTCK01";

/// The comments say what follows the path.
enum class ChunkType : char {
  Payload = 'P',  // A length (8 bytes), an offset (8), a checksum (4) and the data.
  Rename = 'R',   // A length (4 bytes) and the new path.
  Remove = 'D',
  Seek = 'S',  // An offset (8 bytes).
  End = 'E',
};

inline std::uint64_t chunk_number(std::string_view bytes) {
  std::uint64_t value = 0;
  for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte) {
    value = value << 8U | static_cast<unsigned char>(*byte);
  }
  return value;
}

}  // namespace skep::backup
