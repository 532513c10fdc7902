#include "coordinator/alerts/periodic_outputs.h"

#include <utility>

#include "common/log.h"
#include "coordinator/alerts/notifier.h"

namespace skep::coordinator {

PeriodicOutputs::PeriodicOutputs(std::string cluster, const WatchConfig& config)
    : feed_(std::move(cluster)) {
  if (!config.alertmanager.empty())
    alertmanager_.emplace("alertmanager", alertmanager_url(config.alertmanager));
  if (!config.heartbeat.empty()) heartbeat_.emplace("heartbeat", config.heartbeat);
}

void PeriodicOutputs::report_alerts(const std::vector<Alert>& firing, Now now) {
  if (!alertmanager_) return;
  if (auto body = feed_.update(firing, now)) alertmanager_->send(*std::move(body));
}

void PeriodicOutputs::report_alive(Tick now) {
  if (!next_heartbeat_) next_heartbeat_ = now + kFirstHeartbeatDelay;
  if (!heartbeat_ || now < *next_heartbeat_) return;
  next_heartbeat_ = now + kHeartbeatUrlInterval;
  heartbeat_->send("");
}

PeriodicOutputs::Sender::Sender(std::string name, std::string url)
    : name_(std::move(name)), url_(std::move(url)), thread_([this] { deliver(); }) {}

PeriodicOutputs::Sender::~Sender() {
  stopping_ = true;
  waiting_.close();
}

void PeriodicOutputs::Sender::send(std::string body) {
  waiting_.try_take();
  waiting_.put(std::move(body));
}

void PeriodicOutputs::Sender::deliver() {
  std::string last_error;
  while (const auto body = waiting_.take()) {
    const auto result = call_url(url_, *body, stopping_);
    if (stopping_) return;
    const std::string error = result ? "" : result.error().message;
    if (std::exchange(last_error, error) == error) continue;
    if (result) {
      log::info("alert_delivery_resumed", {{"notifier", name_}});
    } else {
      log::error("alert_delivery_failed", {{"notifier", name_}, {"error", error}});
    }
  }
}

}  // namespace skep::coordinator
