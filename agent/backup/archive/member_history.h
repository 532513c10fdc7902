// A member's binlog files as one sequence of transactions, in which nothing is missing.

#pragma once

#include <functional>
#include <optional>
#include <string>

#include "agent/backup/archive/binlog_files.h"

namespace skep::backup {

/// The point just after a transaction of the cluster. Its GTID says which domain is the cluster's.
struct HistoryPoint {
  protocol::Gtid gtid{};
  std::string fingerprint{};
  BinlogPosition position{};
};

/// Returns an error with Reason::BinlogGap.
Error binlog_gap(std::string evidence);

/// Finds a transaction in the binlogs in `directory`. Returns nullopt if the member has not come
/// that far. Fails with Reason::BinlogGap if it lacks the transaction, or has a different one.
Result<std::optional<HistoryPoint>> find_in_history(const std::string& directory,
                                                    const std::string& gtid,
                                                    const std::string& fingerprint);

/// Receives a transaction and the position of its end.
using HistoryVisitor =
    std::function<binlog::Next(const binlog::Transaction&, const BinlogPosition&)>;

/// Reads what follows `point`, except for local transactions. `point` moves past each transaction
/// of the cluster before `visitor` gets it. Fails with Reason::BinlogGap where transactions may be
/// missing, and where a client has made the GTIDs go back or leap ahead.
Result<void> follow_history(const std::string& directory, HistoryPoint& point,
                            const HistoryVisitor& visitor);

/// Writes the transactions between two points to `descriptor` as one binlog. Fails likewise.
Result<void> copy_history(const std::string& directory, const HistoryPoint& from,
                          const HistoryPoint& to, int descriptor);

/// Returns SegmentRecord::digest for what copy_history() writes. Fails likewise.
Result<std::string> digest_history(const std::string& directory, const HistoryPoint& from,
                                   const HistoryPoint& to);

}  // namespace skep::backup
