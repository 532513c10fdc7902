#include "tests/sim/models/trace.h"

#include <algorithm>
#include <cstdio>

namespace skep::sim {
namespace {

// Keeps long specs and file contents from flooding the trace.
constexpr std::size_t kMaxMessageLength = 200;

}  // namespace

void Trace::log(std::string_view source, std::string_view message) {
  if (!enabled()) return;
  const auto seconds = static_cast<double>(queue_.now().time_since_epoch().count()) / 1000;
  std::string text(message.substr(0, kMaxMessageLength));
  std::ranges::replace(text, '\n', ' ');
  char head[48];
  std::snprintf(head, sizeof head, "%9.3f  %-12.*s ", seconds, static_cast<int>(source.size()),
                source.data());
  std::string line = head + text;
  if (tracing_ == Tracing::Print) std::printf("%s\n", line.c_str());
  tail_.push_back(std::move(line));
  if (tail_.size() > kTailLines) tail_.pop_front();
}

}  // namespace skep::sim
