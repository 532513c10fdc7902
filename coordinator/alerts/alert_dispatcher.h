// Delivers alerts to notifiers, in order and with retries. Each notifier has its own thread, so one
// that hangs does not delay the others.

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
#include "coordinator/alerts/notifier.h"

namespace skep::coordinator {

/// Delivery is attempted in rounds of several attempts. These are the pause between rounds and the
/// number of rounds before an alert is given up, which together come to about a day.
inline constexpr Duration kAlertRoundInterval{60'000};
inline constexpr int kMaxAlertRounds = 1'000;
/// The delay before each attempt of a round.
inline constexpr std::array<Duration, 4> kAlertAttemptDelays{Duration{0}, Duration{1'000},
                                                             Duration{5'000}, Duration{25'000}};

class AlertDispatcher {
 public:
  struct RetryPolicy {
    std::array<Duration, kAlertAttemptDelays.size()> attempt_delays = kAlertAttemptDelays;
    Duration round_interval = kAlertRoundInterval;
  };
  explicit AlertDispatcher(std::vector<std::unique_ptr<Notifier>> notifiers)
      : AlertDispatcher(std::move(notifiers), RetryPolicy{}) {}
  AlertDispatcher(std::vector<std::unique_ptr<Notifier>> notifiers, RetryPolicy retry);
  AlertDispatcher(const AlertDispatcher&) = delete;
  AlertDispatcher& operator=(const AlertDispatcher&) = delete;
  /// Stops, and drops undelivered alerts.
  ~AlertDispatcher();
  /// Stops all threads. Returns the alerts that any notifier has not delivered, in sending order.
  std::vector<std::string> stop();

  /// Queues an alert without blocking. If a notifier's queue is full, the loss is logged.
  void send(const std::string& json);
  /// Returns true if at least one notifier has nothing pending, or if there are no notifiers.
  bool is_delivered() const;

 private:
  /// One notifier with its queue and its delivery thread.
  struct Channel {
    explicit Channel(std::unique_ptr<Notifier> target);
    std::unique_ptr<Notifier> notifier;
    Mailbox<std::string> queue;
    std::atomic<std::size_t> pending = 0;  // The number of alerts queued or being delivered.
    std::vector<std::string> undelivered;  // The alerts that were left when the thread stopped.
    std::deque<std::string> refused;       // Alerts the receiver rejected; the latest per problem.
    std::jthread thread;
  };
  void deliver(Channel& channel) const;
  /// Returns true if the alert was delivered or given up on, and false if stop() interrupted it.
  bool deliver_one(Channel& channel, const std::string& json) const;
  /// After `accepted` was delivered, retries refused alerts for as long as no new ones are queued.
  void retry_refused(Channel& channel, const std::string& accepted) const;
  /// Sleeps for `time`. Returns false early if stop() is called.
  bool wait(Duration time) const;

  const RetryPolicy retry_;
  std::atomic<bool> stopping_ = false;
  std::vector<std::unique_ptr<Channel>> channels_;
};

}  // namespace skep::coordinator
