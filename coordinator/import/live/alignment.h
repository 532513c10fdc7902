// Finds out how far a lost follower of MySQL had got, from the binary logs of both sides. Pure.
//
// MariaDB applies the source's transactions one by one, and logs each as one transaction of its
// own. So if both logs are read from a common point, the n-th transaction with rows in the one is
// the n-th in the other. README.md explains the remaining cases.

#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "coordinator/import/live/binlog_events.h"

namespace skep::coordinator::live_import {

struct LoggedTransaction {
  protocol::FilePosition end{};
  std::set<std::string> changes{};  // Such as "Write shop.orders".
  std::string statement{};          // Its DDL.
  std::string server_id{};          // Of its rows.
};

/// Groups events into transactions.
class TransactionReader {
 public:
  /// Leaves out the rows of tables that match a pattern of ImportSpec::ignored_tables.
  explicit TransactionReader(const std::vector<std::string>& ignored_tables);

  /// Returns the transaction that ends with `event`, if any.
  std::optional<LoggedTransaction> add(const BinlogEvent& event);

 private:
  void add_rows(const BinlogEvent& event);

  std::vector<std::string> ignored_;           // As patterns for fnmatch().
  std::map<std::string, std::string> tables_;  // By their IDs.
  bool is_open_ = false;
  LoggedTransaction current_;
};

class Alignment {
 public:
  /// `start` is the common point in the source's log.
  explicit Alignment(protocol::FilePosition start) : position_(std::move(start)) {}

  /// Takes all of the cluster's transactions after the common point, before any of the source.
  void add_applied(LoggedTransaction transaction, const std::string& own_server_id);

  /// Takes the source's transactions in order. Returns false once it needs no more.
  bool add_source(const LoggedTransaction& transaction);

  /// Returns the end of the source's last transaction that the cluster has. Fails with
  /// Code::Corrupt if the logs do not prove which one that is.
  Result<protocol::FilePosition> result() const;

 private:
  std::vector<std::set<std::string>> applied_changes_;
  std::vector<std::string> last_statements_;  // The cluster's DDL after the last of those.
  std::size_t matched_changes_ = 0;
  std::size_t matched_statements_ = 0;
  bool has_unmatched_source_statement_ = false;
  std::string mismatch_;
  protocol::FilePosition position_;
};

}  // namespace skep::coordinator::live_import
