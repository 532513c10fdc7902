// Names: short texts as keys of maps.  A decision asks for thousands of them, and the way into the
// library's memcmp takes longer than the look at a name does.

#pragma once

#include <string>
#include <string_view>

namespace skep {

/// The order of std::less.  Most names differ in their first letter.
struct NameOrder {
  using is_transparent = void;  // NOLINT(readability-identifier-naming): the library's name

  bool operator()(std::string_view a, std::string_view b) const {
    if (a.empty() || b.empty() || a.front() == b.front()) return a < b;
    return std::char_traits<char>::lt(a.front(), b.front());
  }
};

}  // namespace skep
