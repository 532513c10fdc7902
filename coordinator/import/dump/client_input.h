// Turns statements into input for the `mariadb` client that it cannot misread.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/units.h"

namespace skep::coordinator::dump {

/// Returns one line of ASCII that makes the server run exactly `statement`. The client sees no
/// quotes, delimiters or commands in it, and the server rejects it unless it is a single statement.
/// A line that is cut short runs nothing.
std::string single_statement(std::string_view statement, Bytes max_allowed_packet);

/// Maps the lines that the client has read to the lines of the dump.
class LineMap {
 public:
  /// Records the client's next line. `dump_line` is zero if Skep has generated it.
  void add(std::uint64_t dump_line);

  /// Corrects the line in a message of the client: "ERROR 1062 (23000) at line 7: ...".
  std::string translate(std::string message) const;

 private:
  std::int64_t next_line_ = 1;
  /// What to add to the client's line numbers, from each line on. Unset for generated statements.
  std::map<std::int64_t, std::optional<std::int64_t>> offsets_{{0, std::nullopt}};
};

}  // namespace skep::coordinator::dump
