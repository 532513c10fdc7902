// The simulated clock and its pending events. Simultaneous events run in insertion order.

#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "common/time.h"

namespace skep::sim {

class EventQueue {
 public:
  using Callback = std::function<void()>;

  Tick now() const { return now_; }
  /// Returns monotonic and UTC time. Every run starts on the same date.
  Now clocks() const;

  void at(Tick when, Callback callback);
  void after(Duration delay, Callback callback) { at(now_ + delay, std::move(callback)); }

  /// Advances to the next event and runs it. If none is due by `until`, advances to `until` and
  /// returns false.
  bool step(Tick until);
  std::uint64_t event_count() const { return event_count_; }

 private:
  struct Entry {
    Tick when;
    std::uint64_t sequence;
    std::size_t slot;  ///< Index into slots_, so that the heap does not have to move callbacks.
  };
  static constexpr auto kLater = [](const Entry& a, const Entry& b) {
    return a.when != b.when ? a.when > b.when : a.sequence > b.sequence;
  };

  Tick now_{};
  std::uint64_t sequence_ = 0;
  std::uint64_t event_count_ = 0;
  std::vector<Entry> heap_;
  std::vector<Callback> slots_;
  std::vector<std::size_t> free_slots_;
};

}  // namespace skep::sim
