// The names of the old data directories that a node keeps next to its current one.

#pragma once

#include <algorithm>
#include <string_view>

#include "common/strings.h"

namespace skep::protocol {

/// The member lost a consistency vote: inconsistent.N or inconsistent.N-TABLE.
inline constexpr std::string_view kInconsistentPrefix = "inconsistent.";
/// The member stopped during DDL, or else just after losing a vote: interrupted.N.
inline constexpr std::string_view kInterruptedPrefix = "interrupted.";
/// An outage recovery continued from another history, or a restore is about to delete the data:
/// replaced.EPOCH.
inline constexpr std::string_view kReplacedPrefix = "replaced.";
/// The operator ran `skep resync`: resynced.N.
inline constexpr std::string_view kResyncedPrefix = "resynced.";
/// The operator ran `skep restore`: before_restore.N.
inline constexpr std::string_view kBeforeRestorePrefix = "before_restore.";

/// `skep acknowledge` creates an empty file with the name of the directory and this suffix.
inline constexpr std::string_view kAcknowledgedSuffix = "+acknowledged";

/// Returns whether the character is safe in a path, a shell command and a terminal.
constexpr bool is_set_aside_character(char c) {
  return is_letter_digit_or("._-", c);
}

/// Returns whether the operator has to acknowledge a copy, because no command of theirs made it.
constexpr bool is_unrequested_copy(std::string_view name) {
  return name.starts_with(kInconsistentPrefix) || name.starts_with(kInterruptedPrefix);
}

/// Returns whether an entry of the MariaDB volume is data that was set aside.
constexpr bool is_set_aside_name(std::string_view name) {
  return (is_unrequested_copy(name) || name.starts_with(kReplacedPrefix) ||
          name.starts_with(kResyncedPrefix) || name.starts_with(kBeforeRestorePrefix)) &&
         std::ranges::all_of(name, is_set_aside_character);
}

}  // namespace skep::protocol
