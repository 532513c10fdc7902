// Decides whether a transaction matches the text of `skep backup events --match`.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "agent/backup/binlog/event.h"
#include "protocol/backup/events.h"

namespace skep::backup::binlog {

/// Returns `statement` on one line and without control characters. If it may contain a password or
/// a key, everything from the first string that could be one is replaced with "<hidden>".
std::string printable_statement(std::string_view statement);

/// Only printable statements are searched, so that a search cannot guess a password.
class TransactionSearch {
 public:
  explicit TransactionSearch(std::string_view text);

  /// Takes the events of one transaction after another.
  void add(const Event& event);

  /// If the current transaction matches, returns its statement, database and tables.
  std::optional<protocol::ArchivedEvent> match() const;

 private:
  void add_statement(const Statement& statement);
  void add_table(const TableName& name);

  std::string needle_;
  protocol::ArchivedEvent found_;  // Until there is a match, it has the latest statement.
  bool matched_ = false;
};

}  // namespace skep::backup::binlog
