#include "agent/reconcilers/shared/marked_block.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::agent {

std::string without_block(std::string_view text) {
  const auto lines = split_lines(text);
  std::string out;
  for (auto line = lines.begin(); line != lines.end(); ++line) {
    if (*line == kBlockBegin) {
      const auto end = std::find(line, lines.end(), kBlockEnd);
      if (end != lines.end()) line = end;
      continue;
    }
    out += *line + "\n";
  }
  return out;
}

std::string with_block(std::string_view text, const std::vector<std::string>& lines) {
  std::string out = without_block(text);
  out += std::string(kBlockBegin) + "\n";
  for (const auto& line : lines) out += line + "\n";
  return out + std::string(kBlockEnd) + "\n";
}

}  // namespace skep::agent
