#include "agent/backup/binlog/event.h"

#include <algorithm>
#include <array>

namespace skep::backup::binlog {
namespace {

std::string_view bytes_at(std::string_view bytes, std::size_t offset,
                          std::size_t length = std::string_view::npos) {
  return bytes.substr(std::min(offset, bytes.size()), length);
}

}  // namespace

// Layout: time (4), type (1), server ID (4), size (4), next position (4), flags (2).
Event decode_header(std::string_view header) {
  return {.type = static_cast<EventType>(integer_at<std::uint8_t>(header, 4)),
          .time = Utc(std::chrono::seconds(integer_at<std::uint32_t>(header, 0))),
          .server_id = integer_at<std::uint32_t>(header, 5),
          .size = integer_at<std::uint32_t>(header, 9),
          .body = {}};
}

// Layout: thread (4), duration (4), database length (1), error (2), variables length (2),
// variables, database, NUL, text.
Statement decode_query(const Event& event) {
  const std::size_t length = integer_at<std::uint8_t>(event.body, 8);
  const std::string_view variables =
      bytes_at(event.body, 13, integer_at<std::uint16_t>(event.body, 11));
  const std::size_t start = 13 + variables.size();
  return {bytes_at(event.body, start, length), bytes_at(event.body, start + length + 1), variables};
}

// Each variable is a code (1) and a value. The invoker follows all variables with a lower code.
bool has_invoker(const Statement& statement) {
  constexpr std::size_t kInvoker = 11;
  constexpr std::size_t kPrefixed = 0;  // The value starts with its length (1).
  constexpr std::array<std::size_t, kInvoker> kSizes{4,         8, kPrefixed, 4, 6, kPrefixed,
                                                     kPrefixed, 2, 2,         8, 4};
  for (std::string_view rest = statement.variables; !rest.empty();) {
    const std::size_t code = integer_at<std::uint8_t>(rest, 0);
    if (code >= kInvoker) return code == kInvoker;
    const std::size_t prefixed_size = std::size_t{1} + integer_at<std::uint8_t>(rest, 1);
    rest = bytes_at(rest, 1 + (kSizes.at(code) == kPrefixed ? prefixed_size : kSizes.at(code)));
  }
  return false;
}

// Layout: table ID (6), flags (2), and for each of the two names: length (1), name, NUL.
TableName decode_table_map(const Event& event) {
  const auto name_at = [&](std::size_t offset) {
    return bytes_at(event.body, offset + 1, integer_at<std::uint8_t>(event.body, offset));
  };
  const std::string_view database = name_at(8);
  return {database, name_at(8 + database.size() + 2)};
}

// Layout: sequence number (8), domain (4), flags (1).
protocol::Gtid decode_gtid(const Event& event) {
  return {.domain = integer_at<std::uint32_t>(event.body, 8),
          .server_id = event.server_id,
          .sequence = integer_at<std::uint64_t>(event.body, 0)};
}

bool is_standalone(const Event& event) {
  return (integer_at<std::uint8_t>(event.body, 12) & 1U) != 0;
}

// The flags are followed by an optional commit ID (8), an XID only for XA, and more flags (1).
bool is_start_alter(const Event& event) {
  constexpr unsigned kHasCommitId = 2;
  constexpr unsigned kHasXid = 64 | 128;
  constexpr unsigned kStartAlter = 2;
  const unsigned flags = integer_at<std::uint8_t>(event.body, 12);
  const unsigned more = integer_at<std::uint8_t>(event.body, (flags & kHasCommitId) != 0 ? 21 : 13);
  return (flags & kHasXid) == 0 && (more & kStartAlter) != 0;
}

}  // namespace skep::backup::binlog
