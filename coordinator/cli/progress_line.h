// Shows the progress of a long task on stderr.

#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/time.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {

/// Redraws one line on a terminal, and otherwise prints one line a minute. The text is untrusted.
class ProgressLine {
 public:
  explicit ProgressLine(Style style) : style_(style) {}

  std::function<void(const std::string&)> callback() {
    return [this](const std::string& line) { show(sanitize(line)); };
  }

  /// Call this before any other output.
  void clear() {
    canvas_.clear();
    printed_at_.reset();
  }

 private:
  static constexpr Duration kPrintInterval{60'000};

  void show(const std::string& line) {
    const Tick now = SystemClock().now().tick;
    if (stderr_is_terminal()) {
      canvas_.draw({ellipsize(line, right_edge(style_))});
    } else if (!printed_at_ || now - *printed_at_ >= kPrintInterval) {
      printed_at_ = now;
      print_stderr(line + "\n");
    }
  }

  Style style_;
  Canvas canvas_;
  std::optional<Tick> printed_at_;
};

}  // namespace skep::coordinator
