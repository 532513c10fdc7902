// Turns restic's error output into reason codes and remedies.
//
// restic has exit statuses for only three causes. The others are recognized by their text, as
// printed by the bundled version. The text selects a message or ends a retry, and nothing else.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/reason.h"
#include "common/result.h"
#include "common/time.h"

namespace skep::backup {

/// Returns the error for one of the Repository* reasons that restic can cause.
Error repository_error(ReasonCode reason, std::vector<std::string> evidence);

/// Returns whether restic has crashed on a file that is too short to have been encrypted, as
/// version 0.18.0 does. The reason is then Reason::RepositoryCorrupted.
bool is_restic_crash(const Error& error);

/// Follows the standard error of one run of `restic --json`.
class ResticErrors {
 public:
  /// An unreachable server is tolerated for a few seconds, or for `outage_limit` once it has been
  /// opened.
  explicit ResticErrors(Tick started, Duration outage_limit = {})
      : started_(started), outage_limit_(outage_limit) {}

  void add(std::string_view line, Tick now);

  /// Records that restic hangs, and how.
  void add_stall(std::string evidence);

  /// Returns true if restic should be stopped. Left alone, it retries any error for 15 minutes.
  bool should_give_up() const { return give_up_; }

  /// Returns the outcome of the run. Status 0 is not enough for success, because restic only warns
  /// about snapshots that it cannot read or remove. A snapshot that does not exist, or no longer
  /// does, is Code::NotFound.
  Result<void> outcome(int exit_status) const;

 private:
  Tick started_;
  Duration outage_limit_;
  std::optional<Tick> failing_since_;
  bool give_up_ = false;
  bool stalled_ = false;
  bool skipped_ = false;
  std::vector<std::string> lines_;  // The last few.
};

}  // namespace skep::backup
