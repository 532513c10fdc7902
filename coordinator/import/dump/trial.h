// Decides which statements of a dump to try on a scratch server, and what its errors mean.

#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "coordinator/import/dump/converter.h"

namespace skep::coordinator::dump {

struct TrialResult {
  std::vector<std::string> failures;  // "line 7: shop.orders: ERROR 1901: ..."
  std::set<std::string> suggestions;  // For the forms of MySQL 8 in those statements.
  /// The number of statements that need something which the cluster has and the dump does not.
  std::uint64_t untried = 0;
};

/// Each of the first three methods returns input for a client that continues after an error.
class Trial {
 public:
  /// `target` must outlive this object.
  explicit Trial(const Target& target) : target_(&target) {}

  std::string begin();
  /// Returns "" for a step that only changes rows.
  std::string add(const Step& step);
  std::string end(const Scan& scan);

  /// `output` has the lines that the client has printed, including its errors.
  TrialResult judge(const std::vector<std::string>& output, const Findings& findings) const;

 private:
  /// What is remembered about one line of the client's input.
  struct Attempt {
    std::uint64_t line = 0;  // In the dump, or 0.
    std::string subject;
    std::vector<const char*> suggestions;
    bool is_account = false;
  };

  std::string attempt(const Statement& statement, std::string subject);

  const Target* target_;
  std::string database_;
  std::vector<Attempt> attempts_;
  /// Routines from the rows of mysql.proc are known only at the end, after the views that call
  /// them.
  bool has_late_routines_ = false;
};

}  // namespace skep::coordinator::dump
