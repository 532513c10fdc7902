// Console: what a local machine's boot printed, for words about one that does not come up.

#pragma once

#include <string>
#include <string_view>

namespace skep::coordinator::local {

/// Begins the console's log anew when it has grown too large.
void trim_log(const std::string& path);

/// Its last lines, for words about a machine that did not start.
std::string log_tail(const std::string& path);

/// The last line of a console that has a letter in it, without colours and what else moves a
/// cursor; empty where none is.
std::string last_console_line(std::string_view console);
std::string read_last_console_line(const std::string& path);

}  // namespace skep::coordinator::local
