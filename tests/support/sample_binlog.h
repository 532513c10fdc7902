// Builds binlogs in MariaDB's format.

#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "agent/backup/binlog/crc32.h"
#include "agent/backup/binlog/transactions.h"

namespace skep::backup::binlog::sample {

/// That of a cluster which was not seeded as a replica.
inline constexpr protocol::BinlogIdentity kIdentity = protocol::binlog_identity(0);

template <typename T>
std::string bytes_of(T value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

inline std::string event(EventType type, const std::string& body, std::uint32_t time = 0) {
  const auto size = static_cast<std::uint32_t>(kHeaderSize + body.size() + kChecksumSize);
  const std::string bytes = bytes_of(time) + bytes_of(type) + bytes_of(kIdentity.server_id) +
                            bytes_of(size) + std::string(6, '\0') + body;
  return bytes + bytes_of(crc32(bytes));
}

inline std::string file_start(std::uint32_t time = 0) {
  return std::string(kMagic) + event(EventType::FormatDescription, "format\1", time);
}

inline std::string rotation() {
  return event(EventType::Rotate, "next");
}

struct Change {
  std::uint64_t sequence = 0;
  std::uint32_t time = static_cast<std::uint32_t>(sequence);  // In seconds.
  std::string text = "INSERT INTO t VALUES (1)";
  std::string database = "shop";
  std::uint32_t domain = kIdentity.domain;
  std::size_t row_size = 10;
  std::uint64_t seqno = sequence;  // Galera's.
  std::uint8_t extra_flags = 0;    // Of the GTID event. 2 is START ALTER.
  std::string variables{};         // Of the session of a DDL statement, encoded.
  std::string table = "t";
};

inline std::string gtid_event(const Change& change, bool standalone) {
  return event(EventType::Gtid,
               bytes_of(change.sequence) + bytes_of(change.domain) + bytes_of(standalone) +
                   bytes_of(change.extra_flags),
               change.time);
}

/// Returns a transaction that changes one table.
inline std::string rows(const Change& change) {
  const std::string names = static_cast<char>(change.database.size()) + change.database + '\0' +
                            static_cast<char>(change.table.size()) + change.table;
  return gtid_event(change, false) + event(EventType::AnnotateRows, change.text) +
         event(EventType::TableMap, std::string(8, '\0') + names, change.time) +
         event(EventType::WriteRows, std::string(change.row_size, 'r')) +
         event(EventType::Xid, bytes_of(change.seqno));
}

inline std::string ddl(const Change& change) {
  std::string body =
      std::string(13, '\0') + change.variables + change.database + '\0' + change.text;
  body[11] = static_cast<char>(change.variables.size());
  body[8] = static_cast<char>(change.database.size());
  return gtid_event(change, true) + event(EventType::Query, body);
}

/// Returns rows() for each sequence number.
inline std::string run(std::uint64_t first, std::uint64_t last) {
  std::string bytes;
  for (std::uint64_t sequence = first; sequence <= last; ++sequence) bytes += rows({sequence});
  return bytes;
}

/// Parses `bytes`, which arrive in pieces of at most `piece` bytes.
inline Result<Ending> parse(std::string_view bytes, Visitor visitor, std::size_t piece = SIZE_MAX) {
  if (!visitor.domain) visitor.domain = kIdentity.domain;
  EventReader events([&](std::uint64_t offset, std::span<char> buffer) {
    return bytes.copy(buffer.data(), std::min(buffer.size(), piece), offset);
  });
  const auto started = events.read_format();
  if (!started) return started.error();
  return *started ? read_transactions(events, visitor) : Ending::Input;
}

}  // namespace skep::backup::binlog::sample
