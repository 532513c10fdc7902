// Finds "did you mean" suggestions for misspelled words.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace skep::coordinator::config {

/// Counts the insertions, deletions, substitutions and adjacent swaps that turn `a` into `b`.
std::size_t edit_distance(std::string_view a, std::string_view b);

/// Returns the entry of `known` closest to `word`, if one is within max(2, length / 3) edits.
std::optional<std::string> closest_match(std::string_view word, std::span<const std::string> known);

}  // namespace skep::coordinator::config
