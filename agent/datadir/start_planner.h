// Decides how to start MariaDB on a data directory. README.md explains the rules.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "agent/datadir/start_action.h"
#include "agent/datadir/start_facts.h"
#include "agent/datadir/token.h"

namespace skep::agent::datadir {

enum class StartMode : std::uint8_t {
  Server,   // Launch mariadbd.
  Recover,  // Only report the position. This changes nothing outside the data directory.
};

/// Plans one run of the start program. The run may be killed between any two actions.
class StartPlanner {
 public:
  explicit StartPlanner(StartMode mode) : mode_(mode) {}

  /// Returns at least one action. Perform them in order, observe again and repeat, until an action
  /// fails or ends the program.
  std::vector<StartAction> next(const StartFacts& facts);

  /// Returns the token that this run has accepted, if any.
  const std::optional<Token>& token() const { return token_; }

 private:
  StartMode mode_;
  std::size_t next_step_ = 0;
  std::optional<Token> token_;
};

}  // namespace skep::agent::datadir
