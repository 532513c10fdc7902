// A place in the source's history, and snapshots that are at a known place.

#pragma once

#include <optional>
#include <string>

#include "coordinator/import/live/server_facts.h"
#include "protocol/mariadb/file_position.h"
#include "protocol/mariadb/gtid_position.h"

namespace skep::coordinator::live_import {

/// The cluster follows MariaDB by its GTIDs, and MySQL by file and offset.
struct SourcePosition {
  protocol::GtidPosition gtids{};
  std::optional<protocol::FilePosition> file{};

  /// Parses the result of text(). Fails with Code::Corrupt.
  static Result<SourcePosition> parse(const std::string& text);
  std::string text() const { return file ? file->text() : gtids.text(); }

  /// Returns how much is left before `target`, such as "3 transactions", or "" if nothing is.
  std::string remainder_to(const SourcePosition& target) const;
  bool operator==(const SourcePosition&) const = default;
};

/// Returns the end of the source's binary log.
Result<SourcePosition> read_binlog_position(SqlSession& source, const ServerFacts& facts);

/// Starts a read-only transaction with the savepoint of protocol::kReleaseTables, and returns its
/// place in the binary log. MariaDB needs no lock for that. MySQL holds its writes back for a
/// moment; if it cannot, this fails with Reason::ImportSourceBusy and the session has ended.
Result<protocol::FilePosition> start_source_snapshot(SqlSession& source, const ServerFacts& facts);

/// Returns the position from which to follow after that place. Fails with Code::Corrupt if MariaDB
/// does not have the file, or if no event starts at the offset.
Result<SourcePosition> position_at(SqlSession& source, const ServerFacts& facts,
                                   const protocol::FilePosition& place);

}  // namespace skep::coordinator::live_import
