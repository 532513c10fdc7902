#include "common/load_grants.h"

#include <algorithm>

#include "common/sql.h"

namespace skep {

std::string grant_on_database(std::string_view privileges, std::string_view database) {
  // A pattern has at most 64 characters. If escapes do not fit, "_" stands for the character. That
  // can only match another name of the same length, which no system database has.
  constexpr std::ptrdiff_t kMaxPatternLength = 64;
  const auto starts_character = [](unsigned char c) { return (c & 0xC0U) != 0x80U; };
  std::ptrdiff_t spare = kMaxPatternLength - std::ranges::count_if(database, starts_character);
  std::string pattern;
  for (const char c : database) {
    if (c != '_' && c != '%' && c != '\\') {
      pattern += c;
    } else {
      pattern += spare-- > 0 ? std::string{'\\', c} : "_";
    }
  }
  return std::string(privileges) + " ON " + quote_identifier(pattern) + ".*";
}

}  // namespace skep
