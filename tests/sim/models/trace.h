// A readable log of one simulation run.

#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <string_view>

#include "common/time.h"
#include "tests/sim/models/event_queue.h"

namespace skep::sim {

/// Tail keeps the last lines in memory. Print also writes every line to stdout.
enum class Tracing { Off, Tail, Print };

class Trace {
 public:
  static constexpr std::size_t kTailLines = 60;

  Trace(Tracing tracing, const EventQueue& queue) : tracing_(tracing), queue_(queue) {}

  /// Check this before building a message, because most runs are not traced.
  bool enabled() const { return tracing_ != Tracing::Off; }
  void log(std::string_view source, std::string_view message);
  const std::deque<std::string>& tail() const { return tail_; }

 private:
  Tracing tracing_;
  const EventQueue& queue_;
  std::deque<std::string> tail_;
};

}  // namespace skep::sim
