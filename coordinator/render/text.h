// Layout, colors and formatting shared by all screens. Widths are in terminal columns. Pure.

#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/time.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

struct Style {
  bool color = false;
  std::size_t width = 100;
};

/// Returns the column at which right-aligned text ends.
std::size_t right_edge(const Style& style);

enum class Color : std::uint8_t { None, Good, Warning, Bad };
/// Wraps `text` in ANSI color codes if `style` allows color.
std::string paint(const Style& style, Color color, std::string text);

/// Returns the width of UTF-8 `text`, ignoring color codes. Assumes no double-width characters.
std::size_t columns(std::string_view text);
std::string pad(std::string text, std::size_t width);
/// Shortens uncolored `text` to `width`, ending it with "…" if it was longer.
std::string ellipsize(std::string_view text, std::size_t width);
/// Appends `suffix` so that it ends at column `edge`, with at least two spaces before it.
std::string append_right_aligned(std::string text, std::string_view suffix, std::size_t edge);
/// Breaks `text` at spaces. A word that is longer than `width` gets a line of its own.
std::vector<std::string> wrap(std::string_view text, std::size_t width);
/// Drops the lines that a terminal with `rows` rows cannot redraw. 0 rows means no limit.
std::vector<std::string> fit_to_height(std::vector<std::string> lines, std::size_t rows);
std::string repeat(std::string_view piece, std::size_t times);

/// Returns `prefix` and then `text`, wrapped to the terminal and indented to the end of `prefix`.
std::string hanging_text(const std::string& prefix, std::string_view text, const Style& style);
/// Returns `paragraphs` in an indented column next to `label`, or "" if they are all empty.
std::string labeled_text(const std::string& label, const std::vector<std::string>& paragraphs,
                         const Style& style);
/// Returns the Cause, Evidence, Impact and Fix rows that are not empty.
std::string explanation_text(const Explanation& explanation, const std::string& impact,
                             const Style& style);
/// Returns a "Next steps" section with one command on each line.
std::string next_steps(const std::vector<std::string>& commands);

using TableRow = std::vector<std::string>;
/// Aligns `rows` in columns. With `style`, wraps the last column to the terminal.
std::string table_text(const std::vector<TableRow>& rows, const std::optional<Style>& style = {});

/// Returns the largest unit only: "1 s", "3 min", "2 h".
std::string short_age(Duration age);
/// Returns "3 min ago". A time from a clock that is ahead counts as now.
std::string time_ago(Utc time, Utc now);
/// Returns up to two units: "9s", "3m20s", "2h5m".
std::string long_age(Duration age);
/// Returns seconds with one decimal: "1.2 s".
std::string format_tenths(Duration age);
/// Returns the time of day in UTC: "02:17:27".
std::string clock_time(Utc at);
/// Abbreviates a UUID: "6f1d2c3a-7b1e-11f0-9d55-…".
std::string short_uuid(std::string_view uuid);

/// Replaces control characters with spaces, so that untrusted text cannot control the terminal.
std::string sanitize(std::string_view text);
/// Sanitizes the text in `view` that comes from nodes and providers.
View sanitize_view(View view);

/// Returns true if the node is lost, needs the operator, or has a failing reconciler.
bool has_problem(const NodeView& node);

/// Returns "about 12 min" or "about 3.5 h".
std::string estimate_text(Duration duration);

/// Returns "a, b, and 7 more", sanitized.
std::string shortened_names(const std::set<std::string>& names);

}  // namespace skep::coordinator
