// Text: columns, padding, ages and colours: what every screen is set with.  Pure.

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "common/time.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

struct Style {
  bool color = false;
  std::size_t width = 100;  // of the terminal
};

/// Figures at the right end of a line end here; the rest of the width is air.
std::size_t right_edge(const Style& style);

enum class Color : std::uint8_t { None, Good, Warning, Bad };
std::string paint(const Style& style, Color color, std::string text);

/// Columns on a terminal: code points, as our screens have none of double width.
std::size_t columns(std::string_view text);
std::string pad(std::string text, std::size_t width);
/// At most so many columns; what was longer ends in "…".
std::string ellipsize(std::string_view text, std::size_t width);
/// `figure` ends at column `edge`, two spaces from `text` at least.
std::string append_right_aligned(std::string text, std::string_view suffix, std::size_t edge);
/// Lines of at most `width` columns, broken at spaces; a longer word stands alone.
std::vector<std::string> wrap(std::string_view text, std::size_t width);
/// What a screen of so many rows can be drawn over with; 0: nobody knows, all of them.
std::vector<std::string> fit_to_height(std::vector<std::string> lines, std::size_t rows);
std::string repeat(std::string_view piece, std::size_t times);

/// "1 s", "3 m", "2 h": for a column of ages.
std::string short_age(Duration age);
/// "3 min 20 s", "2 h 5 min".
std::string long_age(Duration age);
/// "1.2 s".
std::string format_tenths(Duration age);
/// "02:17:27".
std::string clock_time(Utc at);
/// "6f1d2c3a-7b1e-11f0-9d55-…": enough to tell two apart.
std::string short_uuid(std::string_view uuid);

/// Control characters out: what a node said must not move the operator's cursor.
std::string sanitize(std::string_view text);
View sanitize_view(View view);

/// The word for where a node is: a stage, or what stands beside it.
std::string_view stage_name(const NodeView& node);
Color status_color(const NodeView& node);

}  // namespace skep::coordinator
