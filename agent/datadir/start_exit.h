// The exit codes of the start program. Any other code is mariadbd's.

#pragma once

#include <cstdint>

namespace skep::agent::datadir {

enum class StartExit : std::uint8_t {
  SystemError = 1,         // A file operation failed. The next start may succeed.
  InvalidRequest = 64,     // A token, epoch or argument was rejected.
  NotEmpty = 65,           // A new cluster was requested on an existing database.
  UnsuitableData = 66,     // The data has the wrong position, or joining would destroy it.
  RecoveryFailed = 67,     // No position could be recovered.
  MissingFile = 68,        // The data directory is missing.
  InstallFailed = 69,      // The system tables could not be created.
  DiskFull = 70,           // Position recovery ran out of space.
  WrongSeries = 71,        // The server is older than the data, or not the expected series.
  NoSpaceToSetAside = 72,  // A forced SST must wait until the old data can be kept.
};

constexpr int exit_code(StartExit exit) {
  return static_cast<int>(exit);
}

/// Returns whether the start program gave up on the data. That excludes a rejected token, which is
/// gone at the next start, and a forced SST that is only waiting for space.
constexpr bool is_refusal(int code) {
  return code >= exit_code(StartExit::NotEmpty) && code <= exit_code(StartExit::WrongSeries);
}

}  // namespace skep::agent::datadir
