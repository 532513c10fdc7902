#include "agent/cmd/db_start/sst_filter.h"

#include <algorithm>
#include <climits>
#include <cstdint>
#include <limits>

#include "agent/backup/mariadb/ddl_log.h"
#include "agent/backup/mariadb/mbstream_format.h"
#include "agent/cmd/db_start/process.h"

namespace skep::agent::db_start {
namespace {

using backup::chunk_number;
using backup::ChunkType;
using backup::kChunkMagic;

/// The capacity of a pipe.
constexpr std::uint64_t kBlockBytes = 65'536;

/// Returns fewer than `size` bytes only at the end of the input.
std::string receive(std::size_t size) {
  std::string bytes(size, '\0');
  bytes.resize(std::fread(bytes.data(), 1, size, stdin));
  require(std::ferror(stdin) == 0, "stdin");
  return bytes;
}

void emit(std::string_view bytes) {
  require(std::fwrite(bytes.data(), 1, bytes.size(), stdout) == bytes.size(), "stdout");
}

void forward_bytes(std::uint64_t size) {
  while (size > 0 && std::feof(stdin) == 0) {
    const std::string block = receive(std::min(size, kBlockBytes));
    emit(block);
    size -= block.size();
  }
}

std::uint64_t forward_number(std::size_t size) {
  const std::string bytes = receive(size);
  emit(bytes);
  return chunk_number(bytes);
}

/// Forwards what follows the path. Returns false if the type is unknown.
bool forward_body(ChunkType type) {
  switch (type) {
    case ChunkType::Payload:
      forward_bytes(forward_number(8) + 8 + 4);
      return true;
    case ChunkType::Rename:
      forward_bytes(forward_number(4));
      return true;
    case ChunkType::Seek:
      forward_bytes(8);
      return true;
    case ChunkType::Remove:
    case ChunkType::End:
      return true;
  }
  return false;
}

/// Returns false at the end of the input, and if it is unknown where the next chunk starts.
bool filter_chunk() {
  constexpr std::size_t kTypeOffset = kChunkMagic.size() + 1;
  constexpr std::size_t kLengthOffset = kTypeOffset + 1;
  constexpr std::size_t kHeaderBytes = kLengthOffset + 4;

  const std::string header = receive(kHeaderBytes);
  const bool is_header = header.size() == kHeaderBytes && header.starts_with(kChunkMagic);
  const std::uint64_t length = is_header ? chunk_number(header.substr(kLengthOffset)) : 0;
  if (!is_header || length > PATH_MAX) {
    emit(header);
    return false;
  }
  const auto type = static_cast<ChunkType>(header[kTypeOffset]);
  const std::string path = receive(length);
  if (type == ChunkType::Remove && path.size() == length && !backup::is_needed_removal(path)) {
    print_message("ignoring the donor's request to remove " + path + " from the copy");
    return true;
  }
  emit(header + path);
  return forward_body(type);
}

}  // namespace

void filter_sst_stream() {
  while (filter_chunk()) {
  }
  if (std::feof(stdin) == 0) {
    print_message("the SST has an unknown format, so schema changes during it can damage the copy");
    forward_bytes(std::numeric_limits<std::uint64_t>::max());
  }
  require(std::fflush(stdout) == 0, "stdout");
}

}  // namespace skep::agent::db_start
