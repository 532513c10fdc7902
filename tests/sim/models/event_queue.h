// Queue: what happens next, by time and, within one moment, in the order in which it was put in.

#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "common/time.h"

namespace skep::sim {

class Queue {
 public:
  using Deed = std::function<void()>;

  Tick now() const { return now_; }
  /// The clock of a simulated world begins in the morning of a fixed day.
  Now both() const;

  void at(Tick when, Deed deed);
  void after(Duration delay, Deed deed) { at(now_ + delay, std::move(deed)); }

  /// Takes the next deed, and its time; false: nothing is left, or not before `until`.
  bool step(Tick until);
  std::uint64_t deeds() const { return deeds_; }

 private:
  struct Entry {
    Tick when;
    std::uint64_t number;
    std::size_t place;  // of its deed: entries are moved about, deeds are not
  };
  static constexpr auto kLater = [](const Entry& a, const Entry& b) {
    return a.when != b.when ? a.when > b.when : a.number > b.number;
  };

  Tick now_{};
  std::uint64_t number_ = 0;
  std::uint64_t deeds_ = 0;
  std::vector<Entry> heap_;
  std::vector<Deed> places_;
  std::vector<std::size_t> free_;
};

}  // namespace skep::sim
