// Messenger: hands alerts to heralds, each in a thread of its own: one that hangs holds up nobody.

#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <deque>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "common/mailbox.h"
#include "common/time.h"
#include "coordinator/runtime/service/notifier.h"

namespace skep::coordinator {

/// What failed each time is tried again after this; so many times, a day or so.
inline constexpr Duration kHeraldRests{60'000};
inline constexpr int kHeraldRounds = 1'000;
/// The waits before each try of a round.
inline constexpr std::array<Duration, 4> kHeraldTries{Duration{0}, Duration{1'000}, Duration{5'000},
                                                      Duration{25'000}};

class Messenger {
 public:
  /// Waits before each try of a round, and between two rounds.
  struct Pace {
    std::array<Duration, kHeraldTries.size()> tries = kHeraldTries;
    Duration rests = kHeraldRests;
  };
  explicit Messenger(std::vector<std::unique_ptr<Herald>> heralds)
      : Messenger(std::move(heralds), Pace{}) {}
  Messenger(std::vector<std::unique_ptr<Herald>> heralds, Pace pace);
  Messenger(const Messenger&) = delete;
  Messenger& operator=(const Messenger&) = delete;
  /// What was not told yet is dropped.
  ~Messenger();
  /// Ends the heralds at work; gives what not all of them have told, in the order of sending.
  std::vector<std::string> end();

  /// Never waits.  A herald that is kAlertsQueued behind misses it, and the log says so.
  void send(const std::string& json);
  /// One of them is done with all that was sent, or there is none.
  bool heard() const;

 private:
  struct Line {
    explicit Line(std::unique_ptr<Herald> one);
    std::unique_ptr<Herald> herald;
    Mailbox<std::string> letters;
    std::atomic<std::size_t> waits = 0;  // letters it is not done with, the one at hand among them
    std::vector<std::string> left;       // not told when it ended
    std::deque<std::string> refused;     // last words that it did not take; kAlertsQueued at most
    std::jthread thread;
  };
  void deliver(Line& line) const;
  /// True: done with it, if only since nobody takes it.
  bool deliver_one(Line& line, const std::string& json) const;
  /// It has taken `heard`: what it refused before is told, for as long as nothing new waits.
  void tell_refused(Line& line, const std::string& heard) const;
  /// False: it ends.
  bool wait(Duration time) const;

  const Pace pace_;
  std::atomic<bool> ending_ = false;
  std::vector<std::unique_ptr<Line>> lines_;
};

}  // namespace skep::coordinator
