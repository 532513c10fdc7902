#include "coordinator/providers/local/console.h"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <filesystem>
#include <fstream>

namespace skep::coordinator::local {
namespace {

/// Console log of a machine: a boot has 40 KiB; larger ones are begun anew at the next start.
constexpr std::uint64_t kConsoleLogMax = 1U << 20U;

constexpr std::size_t kLastBytes = 600;  // about eight lines

/// Of a log that may be long and still grows.
std::string end_of(const std::string& path) {
  std::ifstream file(path, std::ios::binary | std::ios::ate);
  if (!file) return {};
  const auto size = static_cast<std::size_t>(file.tellg());
  std::string end(std::min(size, kLastBytes), '\0');
  file.seekg(static_cast<std::streamoff>(size - end.size()));
  file.read(end.data(), static_cast<std::streamsize>(end.size()));
  end.resize(static_cast<std::size_t>(file.gcount()));
  return end;
}

}  // namespace

void trim_log(const std::string& path) {
  std::error_code none;
  const auto size = std::filesystem::file_size(path, none);
  if (!none && size > kConsoleLogMax) std::filesystem::resize_file(path, 0, none);
}

std::string last_lines(const std::string& path) {
  const std::string end = end_of(path);
  const std::size_t last = end.find_last_not_of("\n ");
  return last == std::string::npos ? "nothing was printed" : end.substr(0, last + 1);
}

std::string last_line_of(std::string_view console) {
  std::string last;
  std::string line;
  for (std::size_t at = 0; at <= console.size(); ++at) {
    const char one = at < console.size() ? console[at] : '\n';
    if (one == '\n' || one == '\r') {
      if (std::ranges::any_of(line, [](unsigned char c) { return std::isalpha(c) != 0; })) {
        last = line;
      }
      line.clear();
    } else if (one != '\x1b') {
      line += one;
    } else if (at + 1 < console.size() && console[++at] == '[') {
      // As far as its final byte, a letter as a rule (ECMA-48, 5.4).
      while (++at < console.size() && (console[at] < '@' || console[at] > '~')) {
      }
    }
  }
  return last;
}

std::string last_printed(const std::string& path) {
  return last_line_of(end_of(path));
}

}  // namespace skep::coordinator::local
