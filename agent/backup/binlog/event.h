// The few binlog events that Skep looks into. Rows are never decoded.
// Source: MariaDB manual, "Replication Protocol".

#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/time.h"
#include "protocol/mariadb/gtid.h"

namespace skep::backup::binlog {

inline constexpr std::string_view kMagic = "\376bin";
inline constexpr std::size_t kHeaderSize = 19;
inline constexpr std::size_t kChecksumSize = 4;

enum class EventType : std::uint8_t {
  Query = 2,
  Rotate = 4,
  FormatDescription = 15,
  Xid = 16,
  TableMap = 19,
  WriteRows = 23,
  UpdateRows = 24,
  DeleteRows = 25,
  Incident = 26,
  XaPrepare = 38,
  AnnotateRows = 160,
  Gtid = 162,
  CompressedQuery = 165,
};

struct Event {
  EventType type{};
  Utc time{};  // In whole seconds. A client can choose it with SET TIMESTAMP.
  std::uint32_t server_id = 0;
  std::uint32_t size = 0;  // With header and checksum.
  std::string_view body;   // Without them. Of a large event, only the beginning.
};

/// Returns the little-endian integer at `offset`. Bytes beyond the end count as zero.
template <typename T>
T integer_at(std::string_view bytes, std::size_t offset) {
  static_assert(std::endian::native == std::endian::little);
  T value = 0;
  if (offset < bytes.size()) bytes.copy(reinterpret_cast<char*>(&value), sizeof value, offset);
  return value;
}

struct Statement {
  std::string_view database;  // The default database.
  std::string_view text;
  std::string_view variables{};  // Of its session, encoded.
};

struct TableName {
  std::string_view database;
  std::string_view table;
};

// Each of these accepts any body. Whatever is missing from it is empty or zero.

/// Decodes all but the body.
Event decode_header(std::string_view header);
Statement decode_query(const Event& event);
TableName decode_table_map(const Event& event);
protocol::Gtid decode_gtid(const Event& event);

/// Returns whether the event of `statement` says which account has run it.
bool has_invoker(const Statement& statement);

/// Returns whether a Gtid event starts a single statement, such as DDL, that no commit follows.
bool is_standalone(const Event& event);

/// Returns whether a Gtid event starts the first half of an ALTER with binlog_alter_two_phase.
bool is_start_alter(const Event& event);

}  // namespace skep::backup::binlog
