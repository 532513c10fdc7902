#include "coordinator/alerts/alert_dispatcher.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "common/log.h"
#include "coordinator/alerts/alerts.h"
#include "coordinator/model/limits.h"

namespace skep::coordinator {
namespace {

/// Per notifier. This holds six minutes of alerts at the maximum rate.
constexpr std::size_t kMaxQueuedAlerts = 64;
/// Rounds for an alert that the receiver refuses. They take about half an hour.
constexpr int kMaxAlertRefusals = 20;

/// Drops older alerts with the key of `json`, so that "firing" never arrives after "resolved".
void drop_superseded(std::deque<std::string>& refused, const std::string& json) {
  const std::string key = alert_key_from_json(json);
  std::erase_if(refused,
                [&](const std::string& queued) { return alert_key_from_json(queued) == key; });
}

}  // namespace

AlertDispatcher::Channel::Channel(std::unique_ptr<Notifier> target)
    : notifier(std::move(target)), queue(kMaxQueuedAlerts) {}

AlertDispatcher::AlertDispatcher(std::vector<std::unique_ptr<Notifier>> notifiers,
                                 RetryPolicy retry)
    : retry_(retry) {
  for (auto& notifier : notifiers) {
    channels_.push_back(std::make_unique<Channel>(std::move(notifier)));
    Channel& channel = *channels_.back();
    channel.thread = std::jthread([this, &channel] { deliver(channel); });
  }
}

AlertDispatcher::~AlertDispatcher() {
  const auto undelivered = stop();
  if (!undelivered.empty())
    log::error("alerts_dropped", {{"count", undelivered.size()}, {"error", "shutting down"}});
}

std::vector<std::string> AlertDispatcher::stop() {
  stopping_ = true;
  std::vector<std::string> undelivered;
  for (auto& channel : channels_) channel->queue.close();
  for (auto& channel : channels_) {
    channel->thread.join();
    // Each list is a suffix of the same sequence, so moving duplicates to the end keeps the order.
    for (std::string& json : channel->undelivered) {
      std::erase(undelivered, json);
      undelivered.push_back(std::move(json));
    }
  }
  channels_.clear();
  return undelivered;
}

void AlertDispatcher::send(const std::string& json) {
  for (auto& channel : channels_) {
    ++channel->pending;
    if (channel->queue.put(json)) continue;
    --channel->pending;
    log::error("alert_dropped", {{"notifier", channel->notifier->name()}, {"error", "queue full"}});
  }
}

bool AlertDispatcher::is_delivered() const {
  return channels_.empty() ||
         std::ranges::any_of(channels_, [](const auto& channel) { return channel->pending == 0; });
}

void AlertDispatcher::deliver(Channel& channel) const {
  while (auto json = channel.queue.take()) {
    if (stopping_ || !deliver_one(channel, *json)) {
      channel.undelivered.push_back(*std::move(json));
    } else {
      --channel.pending;
    }
  }
}

bool AlertDispatcher::deliver_one(Channel& channel, const std::string& json) const {
  Notifier& notifier = *channel.notifier;
  int refusals = 0;
  // Retry in place, so that a later alert cannot overtake this one.
  for (int round = 0; round < kMaxAlertRounds; ++round) {
    Result<void> result;
    for (const Duration delay : retry_.attempt_delays) {
      if (!wait(delay)) return false;
      result = notifier.notify(json, stopping_);
      if (result) {
        retry_refused(channel, json);
        return true;
      }
      if (refusals > 0) break;
    }
    log::error("alert_delivery_failed",
               {{"notifier", notifier.name()}, {"error", result.error().message}});
    // A receiver that responded may have acted on the alert, so later alerts do not wait for it.
    const bool refused = result.error().code == Code::Refused;
    if (refused && (++refusals >= kMaxAlertRefusals || !channel.queue.empty())) {
      drop_superseded(channel.refused, json);
      if (channel.refused.size() == kMaxQueuedAlerts) channel.refused.pop_front();
      channel.refused.push_back(json);
      return true;
    }
    if (!wait(retry_.round_interval)) return false;
  }
  return true;
}

void AlertDispatcher::retry_refused(Channel& channel, const std::string& accepted) const {
  drop_superseded(channel.refused, accepted);
  while (!channel.refused.empty() && channel.queue.empty() && !stopping_) {
    const auto result = channel.notifier->notify(channel.refused.front(), stopping_);
    // The receiver works again, so another refusal is specific to this alert and final.
    if (!result && result.error().code != Code::Refused) return;
    channel.refused.pop_front();
  }
}

bool AlertDispatcher::wait(Duration time) const {
  for (Duration waited{0}; waited < time && !stopping_; waited += kLoopInterval) {
    std::this_thread::sleep_for(kLoopInterval);
  }
  return !stopping_;
}

}  // namespace skep::coordinator
