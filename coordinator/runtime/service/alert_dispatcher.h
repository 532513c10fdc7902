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
inline constexpr Duration kAlertRoundInterval{60'000};
inline constexpr int kMaxAlertRounds = 1'000;
/// The waits before each try of a round.
inline constexpr std::array<Duration, 4> kAlertAttemptDelays{Duration{0}, Duration{1'000}, Duration{5'000},
                                                      Duration{25'000}};

class AlertDispatcher {
 public:
  /// Waits before each try of a round, and between two rounds.
  struct RetryPolicy {
    std::array<Duration, kAlertAttemptDelays.size()> attempt_delays = kAlertAttemptDelays;
    Duration round_interval = kAlertRoundInterval;
  };
  explicit AlertDispatcher(std::vector<std::unique_ptr<Notifier>> notifiers)
      : AlertDispatcher(std::move(notifiers), RetryPolicy{}) {}
  AlertDispatcher(std::vector<std::unique_ptr<Notifier>> notifiers, RetryPolicy retry);
  AlertDispatcher(const AlertDispatcher&) = delete;
  AlertDispatcher& operator=(const AlertDispatcher&) = delete;
  /// What was not told yet is dropped.
  ~AlertDispatcher();
  /// Ends the heralds at work; gives what not all of them have told, in the order of sending.
  std::vector<std::string> stop();

  /// Never waits.  A herald that is kAlertsQueued behind misses it, and the log says so.
  void send(const std::string& json);
  /// One of them is done with all that was sent, or there is none.
  bool is_delivered() const;

 private:
  struct Channel {
    explicit Channel(std::unique_ptr<Notifier> target);
    std::unique_ptr<Notifier> notifier;
    Mailbox<std::string> queue;
    std::atomic<std::size_t> pending = 0;  // letters it is not done with, the one at hand among them
    std::vector<std::string> undelivered;       // not told when it ended
    std::deque<std::string> refused;     // last words that it did not take; kAlertsQueued at most
    std::jthread thread;
  };
  void deliver(Channel& channel) const;
  /// True: done with it, if only since nobody takes it.
  bool deliver_one(Channel& channel, const std::string& json) const;
  /// It has taken `heard`: what it refused before is told, for as long as nothing new waits.
  void retry_refused(Channel& channel, const std::string& accepted) const;
  /// False: it ends.
  bool wait(Duration time) const;

  const RetryPolicy retry_;
  std::atomic<bool> stopping_ = false;
  std::vector<std::unique_ptr<Channel>> channels_;
};

}  // namespace skep::coordinator
