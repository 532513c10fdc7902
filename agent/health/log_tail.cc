#include "agent/health/log_tail.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/results.h"
#include "agent/health/limits.h"

namespace skep::agent {
namespace {

/// Removes Docker's frame headers: a stream ID, three zero bytes and a 32-bit big-endian size.
std::string strip_frames(std::string_view body) {
  constexpr std::size_t kHeaderSize = 8;
  std::string text;
  while (body.size() >= kHeaderSize && body[0] >= 0 && body[0] <= 2 && body[1] == 0 &&
         body[2] == 0) {
    std::size_t size = 0;
    for (std::size_t i = 4; i < kHeaderSize; ++i)
      size = size << 8U | static_cast<unsigned char>(body[i]);
    text += body.substr(kHeaderSize, size);
    body.remove_prefix(std::min(body.size(), kHeaderSize + size));
  }
  text += body;
  return text;
}

}  // namespace

std::vector<std::string> read_log_lines(const EffectResult& result) {
  const auto body = http_body(result);
  if (!body || !*body) return {};
  const std::string text = strip_frames(**body);
  std::string_view rest = text;
  if (rest.size() > kMaxLogTailBytes.count) {
    rest.remove_prefix(rest.size() - kMaxLogTailBytes.count);
    rest.remove_prefix(std::min(rest.size(), rest.find('\n') + 1));
  }
  std::vector<std::string> lines;
  while (!rest.empty()) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    lines.emplace_back(line.substr(0, kMaxLogTailLineBytes.count));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  }
  if (lines.size() > kMaxLogTailLines) {
    lines.erase(lines.begin(), lines.end() - static_cast<std::ptrdiff_t>(kMaxLogTailLines));
  }
  return lines;
}

}  // namespace skep::agent
