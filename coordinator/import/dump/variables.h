// Follows and rewrites the SET statements of a dump.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "coordinator/import/dump/tokens.h"

namespace skep::coordinator::dump {

/// Neutralizes the assignments that would bypass replication or reconfigure one member, and returns
/// the names of their variables. Also keeps autocommit on, without reporting it: a whole table in
/// one transaction would stall the cluster or exceed wsrep_max_ws_size.
std::vector<std::string> remove_unsafe_assignments(Tokens& tokens);

/// Follows the assignments that change how the server reads later statements. It evaluates only
/// what dump programs write: strings and variables.
class DialectTracker {
 public:
  explicit DialectTracker(Server server);

  const Dialect& dialect() const { return dialect_; }

  /// Takes each SET statement.
  void on_set(const Tokens& tokens);

 private:
  std::string evaluate(const Tokens& tokens, std::size_t begin, const std::string& variable) const;

  Server server_;
  std::map<std::string, std::string> values_;  // The names of user variables start with "@".
  Dialect dialect_;
};

}  // namespace skep::coordinator::dump
