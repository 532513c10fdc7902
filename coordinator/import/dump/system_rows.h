// Collects the rows that a dump inserts into the tables of the `mysql` schema.

#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/import/dump/tokens.h"

namespace skep::coordinator::dump {

struct SystemRow {
  std::map<std::string, std::string> values;  // By lower-case column name.
  /// Returns "" for NULL, and for a column that the dumped server did not have.
  std::string operator[](const std::string& column) const;
};

class SystemRows {
 public:
  /// Returns whether the table holds accounts, privileges or stored routines.
  static bool is_collected(const std::string& table);

  /// Each reads a statement from `body` on, which is the first token after the table's name.
  void on_create(const std::string& table, const Tokens& tokens, std::size_t body);
  /// Fails with Code::Invalid if the columns are unknown or a value is not a literal.
  Result<void> on_insert(const std::string& table, const Tokens& tokens, std::size_t body);

  std::span<const SystemRow> of(const std::string& table) const;

 private:
  std::map<std::string, std::vector<std::string>> columns_;
  std::map<std::string, std::vector<SystemRow>> rows_;
};

}  // namespace skep::coordinator::dump
