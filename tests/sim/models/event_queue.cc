#include "tests/sim/models/event_queue.h"

#include <algorithm>
#include <utility>

namespace skep::sim {

Now Queue::both() const {
  constexpr Utc kMorning{std::chrono::sys_days(std::chrono::year(2026) / 11 / 23) +
                         std::chrono::hours(6)};
  return {.tick = now_, .utc = kMorning + now_.time_since_epoch()};
}

void Queue::at(Tick when, Deed deed) {
  if (free_.empty()) {
    free_.push_back(places_.size());
    places_.emplace_back();
  }
  const std::size_t place = free_.back();
  free_.pop_back();
  places_[place] = std::move(deed);
  heap_.push_back({std::max(when, now_), ++number_, place});
  std::ranges::push_heap(heap_, kLater);
}

bool Queue::step(Tick until) {
  if (heap_.empty() || heap_.front().when > until) {
    now_ = std::max(now_, until);
    return false;
  }
  std::ranges::pop_heap(heap_, kLater);
  const Entry next = heap_.back();
  heap_.pop_back();
  now_ = next.when;
  ++deeds_;
  const Deed deed = std::exchange(places_[next.place], nullptr);
  free_.push_back(next.place);
  deed();
  return true;
}

}  // namespace skep::sim
