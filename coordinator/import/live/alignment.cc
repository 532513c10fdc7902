#include "coordinator/import/live/alignment.h"

#include <fnmatch.h>

#include <algorithm>
#include <utility>

#include "common/strings.h"

namespace skep::coordinator::live_import {
namespace {

std::string like_to_glob(const std::string& pattern) {
  std::string glob;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (pattern[i] == '%' || pattern[i] == '_') {
      glob += pattern[i] == '%' ? '*' : '?';
      continue;
    }
    if (pattern[i] == '\\' && i + 1 < pattern.size()) ++i;
    glob.append(1, '\\').append(1, pattern[i]);
  }
  return glob;
}

/// MySQL 8 prints the ID of the transaction after its DDL.
std::string without_xid(const std::string& statement) {
  const std::size_t comment = statement.rfind(" /* xid=");
  return statement.ends_with(" */") ? statement.substr(0, comment) : statement;
}

bool is_statement_of_skep(const std::string& statement) {
  return mentions_any(statement, {" skep.", "`skep`", "skep_verify"}) ||
         statement.ends_with(" skep");
}

}  // namespace

TransactionReader::TransactionReader(const std::vector<std::string>& ignored_tables) {
  for (const std::string& pattern : ignored_tables) ignored_.push_back(like_to_glob(pattern));
}

std::optional<LoggedTransaction> TransactionReader::add(const BinlogEvent& event) {
  const bool is_query = event.type == "Query";
  if ((is_query || event.type == "Gtid") && event.info.starts_with("BEGIN")) {
    is_open_ = true;
    return std::nullopt;
  }
  if (event.type == "Table_map") {
    // "table_id: 26 (shop.orders)"
    const std::size_t name = event.info.find('(') + 1;
    tables_[text_between(event.info, "table_id: ", " ")] =
        event.info.substr(name, event.info.size() - name - 1);
  }
  if (contains(event.type, "_rows") && event.info.starts_with("table_id: ")) add_rows(event);

  const bool commits =
      event.type == "Xid" || (is_query && (event.info == "COMMIT" || event.info == "ROLLBACK"));
  const bool is_savepoint =
      is_open_ && mentions_any(truncated(event.info, 12), {"savepoint ", "rollback to "});
  if (is_query && !commits && !is_savepoint) current_.statement = without_xid(event.info);
  const bool is_standalone_statement = is_query && !is_open_;
  if (!commits && !is_standalone_statement) return std::nullopt;
  is_open_ = false;
  tables_.clear();
  current_.end = event.end;
  return std::exchange(current_, {});
}

void TransactionReader::add_rows(const BinlogEvent& event) {
  const std::string& table = tables_[text_between(event.info, "table_id: ", " ")];
  const auto matches = [&](const std::string& glob) {
    return ::fnmatch(glob.c_str(), table.c_str(), 0) == 0;
  };
  if (std::ranges::any_of(ignored_, matches)) return;
  current_.changes.insert(event.type.substr(0, event.type.find('_')) + " " + table);
  current_.server_id = event.server_id;
}

void Alignment::add_applied(LoggedTransaction transaction, const std::string& own_server_id) {
  // Rows keep the ID of the server that first wrote them. DDL gets the cluster's.
  if (!transaction.changes.empty() && transaction.server_id != own_server_id) {
    applied_changes_.push_back(std::move(transaction.changes));
    last_statements_.clear();
  } else if (!transaction.statement.empty() && !is_statement_of_skep(transaction.statement)) {
    last_statements_.push_back(std::move(transaction.statement));
  }
}

bool Alignment::add_source(const LoggedTransaction& transaction) {
  if (matched_changes_ < applied_changes_.size()) {
    if (transaction.changes.empty()) return true;
    if (transaction.changes != applied_changes_[matched_changes_]) {
      mismatch_ = "the source's transaction before " + transaction.end.text() +
                  " changed other tables than the cluster's";
      return false;
    }
    ++matched_changes_;
    position_ = transaction.end;
    return true;
  }
  // The follower cannot have passed the next transaction with rows. It may have run DDL before it.
  if (!transaction.statement.empty()) {
    const bool is_next = matched_statements_ < last_statements_.size() &&
                         last_statements_[matched_statements_] == transaction.statement;
    if (is_next && transaction.changes.empty()) {
      ++matched_statements_;
      position_ = transaction.end;
    } else {
      has_unmatched_source_statement_ = true;
    }
  }
  return transaction.changes.empty() && matched_statements_ < last_statements_.size();
}

Result<protocol::FilePosition> Alignment::result() const {
  if (!mismatch_.empty()) return Error{Code::Corrupt, mismatch_};
  if (matched_changes_ < applied_changes_.size())
    return Error{Code::Corrupt, "the cluster has more transactions than the source's binary logs"};
  // MariaDB logs some statements in other words than it has received them.
  if (matched_statements_ < last_statements_.size() && has_unmatched_source_statement_) {
    return Error{Code::Corrupt,
                 "the cluster's last schema change may or may not be the source's after " +
                     position_.text()};
  }
  return position_;
}

}  // namespace skep::coordinator::live_import
