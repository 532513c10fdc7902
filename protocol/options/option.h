// One option of MariaDB, as the operator wrote it.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace skep::options {

/// Where an option was written. Lines and columns start at 1.
struct Origin {
  std::string file{};  // The option file, or "" for galera.settings.
  int line = 1;
  int column = 1;
};

struct Option {
  std::string name;
  std::optional<std::string> value{};  // Without quotes and escapes. A bare flag has none.
  Origin origin{};
  bool loose = false;  // It had the prefix "loose": a server that lacks the option ignores it.
};

enum class Level : std::uint8_t { Warning, Error };

/// Something that the operator has to be told about an option or an option file.
struct Finding {
  Level level = Level::Error;
  Origin origin;
  std::string name;  // The option, or "" for an error of syntax.
  std::string message;
};

/// Returns the name in lower case and with underscores. MariaDB accepts either case, and hyphens.
std::string normalize_name(std::string_view name);

/// Compares values as MariaDB reads them: ON equals 1 and true, 16K equals 16384, and case does not
/// matter. MariaDB does not understand "yes".
bool same_value(std::string_view a, std::string_view b);

/// Returns the option as a line of an option file, with quotes only if they are needed.
std::string to_line(const Option& option);

}  // namespace skep::options
