#include "agent/backup/binlog/event_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "agent/backup/binlog/crc32.h"

namespace skep::backup::binlog {
namespace {

constexpr std::size_t kFlagsOffset = 17;
constexpr int kFileInUseFlag = 1;
constexpr char kCrc32Algorithm = 1;

}  // namespace

EventReader::EventReader(Source source)
    : source_(std::move(source)), buffer_(2 * kMaxBodySize, '\0') {}

Result<bool> EventReader::read_format() {
  if (auto filled = fill(kMagic.size() + kHeaderSize); !filled || !*filled) return filled;
  const bool has_magic = take(kMagic.size()) == kMagic;
  const Event event = decode_header(available());
  if (!has_magic || event.type != EventType::FormatDescription ||
      event.size <= kHeaderSize + kChecksumSize || event.size > kMaxBodySize) {
    return malformed("not a binlog");
  }
  if (auto filled = fill(event.size); !filled || !*filled) return filled;
  format_ = take(event.size);
  // The checksum leaves out this flag, so that the server can clear it in place.
  format_[kFlagsOffset] = static_cast<char>(format_[kFlagsOffset] & ~kFileInUseFlag);
  const std::string_view covered(format_.data(), format_.size() - kChecksumSize);
  if (covered.back() != kCrc32Algorithm) return malformed("binlog_checksum is not CRC32");
  if (crc32(covered) != integer_at<std::uint32_t>(format_, covered.size())) {
    return malformed("wrong checksum");
  }
  return true;
}

Result<std::optional<Event>> EventReader::peek() {
  auto filled = fill(kHeaderSize);
  if (!filled) return filled.error();
  if (!*filled) return std::nullopt;
  Event event = decode_header(available());
  if (event.size < kHeaderSize + kChecksumSize) return malformed("impossible event size");
  const std::size_t length = std::min(event.size - kHeaderSize - kChecksumSize, kMaxBodySize);
  filled = fill(kHeaderSize + length);
  if (!filled) return filled.error();
  if (!*filled) return std::nullopt;
  event.body = available().substr(kHeaderSize, length);
  return event;
}

Result<bool> EventReader::consume(const Event& event, const Sink& sink) {
  std::uint32_t crc = 0;
  for (std::size_t left = event.size - kChecksumSize; left > 0;) {
    if (auto filled = fill(1); !filled || !*filled) return filled;
    const std::string_view piece = take(left);
    left -= piece.size();
    crc = crc32(piece, crc);
    RETURN_IF_ERROR(sink(piece));
  }
  if (auto filled = fill(kChecksumSize); !filled || !*filled) return filled;
  if (integer_at<std::uint32_t>(available(), 0) != crc) return malformed("wrong checksum");
  RETURN_IF_ERROR(sink(take(kChecksumSize)));
  return true;
}

void EventReader::seek(std::uint64_t offset) {
  begin_ = end_ = 0;
  offset_ = offset;
}

Error EventReader::malformed(std::string_view problem) const {
  return {Code::Corrupt, fmt::format("{} at offset {}", problem, offset_)};
}

Result<bool> EventReader::fill(std::size_t count) {
  if (available().size() >= count) return true;
  std::memmove(buffer_.data(), available().data(), available().size());
  end_ -= begin_;
  begin_ = 0;
  while (end_ < count) {
    ASSIGN_OR_RETURN(const auto received,
                     source_(offset_ + end_, std::span(buffer_).subspan(end_)));
    if (received == 0) return false;
    end_ += received;
  }
  return true;
}

std::string_view EventReader::take(std::size_t count) {
  const std::string_view bytes = available().substr(0, count);
  begin_ += bytes.size();
  offset_ += bytes.size();
  return bytes;
}

}  // namespace skep::backup::binlog
