// Trace: a history as lines that a person can read; kept only where somebody wants them.

#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>

#include "common/time.h"
#include "tests/sim/models/event_queue.h"

namespace skep::sim {

enum class Tracing { Off, Tail, Print };

class Trace {
 public:
  static constexpr std::size_t kTailLines = 60;

  Trace(Tracing tracing, const EventQueue& queue) : tracing_(tracing), queue_(queue) {}

  /// Ask before words are put together: most histories are told to nobody.
  bool enabled() const { return tracing_ != Tracing::Off; }
  void log(std::string_view source, std::string_view message);
  const std::deque<std::string>& tail() const { return tail_; }

 private:
  Tracing tracing_;
  const EventQueue& queue_;
  std::deque<std::string> tail_;
};

}  // namespace skep::sim
