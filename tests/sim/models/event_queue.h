// Queue: what happens next, by time and, within one moment, in the order in which it was put in.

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
  /// The clock of a simulated world begins in the morning of a fixed day.
  Now clocks() const;

  void at(Tick when, Callback callback);
  void after(Duration delay, Callback callback) { at(now_ + delay, std::move(callback)); }

  /// Takes the next deed, and its time; false: nothing is left, or not before `until`.
  bool step(Tick until);
  std::uint64_t event_count() const { return event_count_; }

 private:
  struct Entry {
    Tick when;
    std::uint64_t sequence;
    std::size_t slot;  // of its deed: entries are moved about, deeds are not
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
