#include "tests/sim/models/event_queue.h"

#include <algorithm>
#include <utility>

namespace skep::sim {

Now EventQueue::clocks() const {
  constexpr Utc kStartTime{std::chrono::sys_days(std::chrono::year(2026) / 11 / 23) +
                           std::chrono::hours(6)};
  return {.tick = now_, .utc = kStartTime + now_.time_since_epoch()};
}

void EventQueue::at(Tick when, Callback callback) {
  if (free_slots_.empty()) {
    free_slots_.push_back(slots_.size());
    slots_.emplace_back();
  }
  const std::size_t slot = free_slots_.back();
  free_slots_.pop_back();
  slots_[slot] = std::move(callback);
  heap_.push_back({std::max(when, now_), ++sequence_, slot});
  std::ranges::push_heap(heap_, kLater);
}

bool EventQueue::step(Tick until) {
  if (heap_.empty() || heap_.front().when > until) {
    now_ = std::max(now_, until);
    return false;
  }
  std::ranges::pop_heap(heap_, kLater);
  const Entry next = heap_.back();
  heap_.pop_back();
  now_ = next.when;
  ++event_count_;
  const Callback callback = std::exchange(slots_[next.slot], nullptr);
  free_slots_.push_back(next.slot);
  callback();
  return true;
}

}  // namespace skep::sim
