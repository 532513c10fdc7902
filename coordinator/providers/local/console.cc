#include "coordinator/providers/local/console.h"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <filesystem>
#include <fstream>

namespace skep::coordinator::local {
namespace {

/// One boot prints about 40 KiB.
constexpr std::uint64_t kMaxConsoleLogBytes = 1U << 20U;

constexpr std::size_t kTailBytes = 600;  // About eight lines.

/// Returns the last kTailBytes of a file that may be large and still growing.
std::string read_tail(const std::string& path) {
  std::ifstream file(path, std::ios::binary | std::ios::ate);
  if (!file) return {};
  const auto size = static_cast<std::size_t>(file.tellg());
  std::string end(std::min(size, kTailBytes), '\0');
  file.seekg(static_cast<std::streamoff>(size - end.size()));
  file.read(end.data(), static_cast<std::streamsize>(end.size()));
  end.resize(static_cast<std::size_t>(file.gcount()));
  return end;
}

}  // namespace

void trim_log(const std::string& path) {
  std::error_code error;
  const auto size = std::filesystem::file_size(path, error);
  if (!error && size > kMaxConsoleLogBytes) std::filesystem::resize_file(path, 0, error);
}

std::string log_tail(const std::string& path) {
  const std::string end = read_tail(path);
  const std::size_t last = end.find_last_not_of("\n ");
  return last == std::string::npos ? "no output" : end.substr(0, last + 1);
}

std::string last_console_line(std::string_view console) {
  std::string last;
  std::string line;
  for (std::size_t at = 0; at <= console.size(); ++at) {
    const char byte = at < console.size() ? console[at] : '\n';
    if (byte == '\n' || byte == '\r') {
      if (std::ranges::any_of(line, [](unsigned char c) { return std::isalpha(c) != 0; })) {
        last = line;
      }
      line.clear();
    } else if (byte != '\x1b') {
      line += byte;
    } else if (at + 1 < console.size() && console[++at] == '[') {
      // Skip the control sequence up to its final byte (ECMA-48, 5.4).
      while (++at < console.size() && (console[at] < '@' || console[at] > '~')) {
      }
    }
  }
  return last;
}

std::string read_last_console_line(const std::string& path) {
  return last_console_line(read_tail(path));
}

}  // namespace skep::coordinator::local
