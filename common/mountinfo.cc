#include "common/mountinfo.h"

#include <algorithm>

#include "common/strings.h"

namespace skep {

std::vector<MountEntry> parse_mountinfo(std::string_view text) {
  // ID PARENT MAJOR:MINOR ROOT TARGET OPTIONS [OPTIONAL...] - TYPE SOURCE SUPERBLOCK_OPTIONS
  constexpr int kFieldsBeforeOptions = 5;
  std::vector<MountEntry> mounts;
  for (const std::string& line : split_lines(text)) {
    const auto fields = split(line, ' ');
    const auto dash = std::find(fields.begin(), fields.end(), "-");
    if (dash - fields.begin() < kFieldsBeforeOptions || fields.end() - dash < 3) continue;
    mounts.push_back({.device_number = fields[2],
                      .root = unescape_kernel_path(fields[3]),
                      .target = unescape_kernel_path(fields[4]),
                      .type = dash[1],
                      .source = unescape_kernel_path(dash[2])});
  }
  return mounts;
}

std::string unescape_kernel_path(std::string_view path) {
  constexpr std::size_t kOctalDigits = 3;
  std::string result;
  for (std::size_t i = 0; i < path.size(); ++i) {
    if (path[i] == '\\' && i + kOctalDigits < path.size()) {
      if (const auto code = parse_integer<unsigned char>(path.substr(i + 1, kOctalDigits), 8)) {
        result += static_cast<char>(*code);
        i += kOctalDigits;
        continue;
      }
    }
    result += path[i];
  }
  return result;
}

}  // namespace skep
