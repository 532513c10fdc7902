// Maintains Skep's lines between two marker comments in a shared file such as /etc/hosts.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace skep::agent {

constexpr std::string_view kBlockBegin = "# skep: begin";
constexpr std::string_view kBlockEnd = "# skep: end";

/// Returns `text` without the block. If the end marker is missing, removes only the begin marker.
std::string without_block(std::string_view text);

/// Returns `text` with any existing block removed and a block of `lines` appended.
std::string with_block(std::string_view text, const std::vector<std::string>& lines);

}  // namespace skep::agent
