// Removes the data from an SQL statement before the statement leaves the node.

#pragma once

#include <string>
#include <string_view>

namespace skep::agent::workload {

/// Replaces each string and number with "?", and each run of comments and whitespace with a space.
/// `sql` is UTF-8 and may be cut off anywhere.
///
/// The result ends with "..." at the first token whose end is missing, or depends on the session's
/// sql_mode or the server's version. A wrong guess would expose the strings that follow.
std::string redact_statement(std::string_view sql);

}  // namespace skep::agent::workload
