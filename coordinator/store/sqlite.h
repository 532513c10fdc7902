// Wraps SQLite's connections, statements and transactions for the ledger.

#pragma once

#include <sqlite3.h>

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/result.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/store/ledger_codec.h"

namespace skep::coordinator::sqlite {

struct Close {
  void operator()(sqlite3* database) const { sqlite3_close_v2(database); }
};
struct Finalize {
  void operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }
};
using Database = std::unique_ptr<sqlite3, Close>;

inline Code to_error_code(int status) {
  switch (status & 0xff) {
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
      return Code::Corrupt;
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return Code::Unavailable;
    default:
      return Code::Internal;
  }
}

/// Returns the error for a status other than SQLITE_OK.
inline Error to_error(sqlite3* database, int status) {
  const Code code = to_error_code(status);
  const std::string message = "ledger: " + std::string(sqlite3_errmsg(database));
  return code == Code::Corrupt ? ledger_corruption(message) : Error{code, message};
}

/// A prepared statement. Parameters are bound in order. It can be reused after run().
class Statement {
 public:
  Statement(sqlite3* database, const char* text) : database_(database) {
    sqlite3_stmt* prepared = nullptr;
    status_ = sqlite3_prepare_v2(database, text, -1, &prepared, nullptr);
    statement_.reset(prepared);
  }

  Statement& bind(const std::string& text) {
    if (statement_) {
      sqlite3_bind_text(statement_.get(), ++bound_, text.data(), static_cast<int>(text.size()),
                        SQLITE_TRANSIENT);
    }
    return *this;
  }
  Statement& bind(std::int64_t number) {
    if (statement_) sqlite3_bind_int64(statement_.get(), ++bound_, number);
    return *this;
  }

  /// Returns true if a row is available, and false at the end.
  Result<bool> step() {
    if (status_ != SQLITE_OK) return to_error(database_, status_);
    const int status = sqlite3_step(statement_.get());
    if (status == SQLITE_ROW) return true;
    if (status == SQLITE_DONE) return false;
    return to_error(database_, status);
  }

  /// Returns `decode` of every row, or the first error.
  template <typename T, typename Decode>
  Result<std::vector<T>> rows(const Decode& decode) {
    std::vector<T> all;
    for (;;) {
      ASSIGN_OR_RETURN(auto more, step());
      if (!more) return all;
      ASSIGN_OR_RETURN(auto row, decode(*this));
      all.push_back(std::move(row));
    }
  }

  Result<void> run() {
    auto row = step();
    sqlite3_reset(statement_.get());
    bound_ = 0;
    if (!row) return std::move(row).error();
    return {};
  }

  std::string text(int column) const {
    const auto* begin = sqlite3_column_text(statement_.get(), column);
    const int length = sqlite3_column_bytes(statement_.get(), column);
    return begin == nullptr ? std::string{}
                            : std::string(reinterpret_cast<const char*>(begin),
                                          static_cast<std::size_t>(length));
  }
  std::int64_t number(int column) const { return sqlite3_column_int64(statement_.get(), column); }

 private:
  sqlite3* database_;
  std::unique_ptr<sqlite3_stmt, Finalize> statement_;
  int status_ = SQLITE_OK;
  int bound_ = 0;
};

/// Runs statements that have no parameters, and discards their rows.
inline Result<void> execute(sqlite3* database, const char* text) {
  const int status = sqlite3_exec(database, text, nullptr, nullptr, nullptr);
  if (status != SQLITE_OK) return to_error(database, status);
  return {};
}

/// Rolls back on destruction unless it was committed.
class Transaction {
 public:
  explicit Transaction(sqlite3* database) : database_(database) {}
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;
  ~Transaction() {
    if (active_) sqlite3_exec(database_, "ROLLBACK", nullptr, nullptr, nullptr);
  }
  Result<void> begin() {
    auto done = execute(database_, "BEGIN IMMEDIATE");
    active_ = done.has_value();
    return done;
  }
  Result<void> commit() {
    auto done = execute(database_, "COMMIT");
    if (done) active_ = false;
    return done;
  }

 private:
  sqlite3* database_;
  bool active_ = false;
};

}  // namespace skep::coordinator::sqlite
