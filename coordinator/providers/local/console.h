// Reads console logs, to explain why a local machine does not boot.

#pragma once

#include <string>
#include <string_view>

namespace skep::coordinator::local {

/// Empties the log at `path` if it has grown beyond 1 MiB.
void trim_log(const std::string& path);

/// Returns the last few lines of the log at `path`, or "no output".
std::string log_tail(const std::string& path);

/// Returns the last line that contains a letter, without escape sequences, or "" if there is none.
std::string last_console_line(std::string_view console);
/// Applies last_console_line() to the file at `path`.
std::string read_last_console_line(const std::string& path);

}  // namespace skep::coordinator::local
