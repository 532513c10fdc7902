// The receivers that are called regularly: Alertmanager and the heartbeat URL. Only the caller's
// loop starts a request, so they stop when that loop hangs. No method blocks.

#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "common/mailbox.h"
#include "common/time.h"
#include "coordinator/alerts/alertmanager.h"
#include "coordinator/config/config.h"

namespace skep::coordinator {

inline constexpr Duration kHeartbeatUrlInterval{30'000};
/// A service that keeps crashing right after its start must not look alive.
inline constexpr Duration kFirstHeartbeatDelay{5'000};

class PeriodicOutputs {
 public:
  /// Ignores the receivers that `config` does not set.
  PeriodicOutputs(std::string cluster, const WatchConfig& config);

  /// Call about every second with all firing alerts.
  void report_alerts(const std::vector<Alert>& firing, Now now);
  /// Call whenever the coordinator has evaluated the cluster. Sends a heartbeat if one is due.
  void report_alive(Tick now);

 private:
  /// Calls one URL on its own thread. It does not retry, because another request follows soon.
  class Sender {
   public:
    Sender(std::string name, std::string url);
    ~Sender();
    /// Queues a call_url() with `body`, in place of any that is still waiting.
    void send(std::string body);

   private:
    void deliver();

    const std::string name_;
    const std::string url_;
    Mailbox<std::string> waiting_{1};
    std::atomic<bool> stopping_ = false;
    std::jthread thread_;
  };

  AlertmanagerFeed feed_;
  std::optional<Tick> next_heartbeat_;
  std::optional<Sender> alertmanager_;
  std::optional<Sender> heartbeat_;
};

}  // namespace skep::coordinator
