// Decides what to send to Prometheus Alertmanager, which expects all current alerts again and
// again instead of each change once. Pure. Source: Alertmanager manual, "Sending alerts".

#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/json.h"
#include "common/time.h"
#include "coordinator/alerts/alerts.h"

namespace skep::coordinator {

inline constexpr Duration kAlertmanagerResendInterval{15'000};
/// Alertmanager resolves an alert that is not repeated for this long. It outlasts a reboot of the
/// coordinator's machine.
inline constexpr Duration kAlertmanagerLifetime{std::chrono::minutes(15)};

/// Appends the path of the alerts API to `base`, unless it is already there.
std::string alertmanager_url(std::string base);

/// Returns one element of a request. Alertmanager treats it as firing until `end`.
Json alertmanager_alert(const std::string& cluster, const Alert& alert, Utc end);

class AlertmanagerFeed {
 public:
  explicit AlertmanagerFeed(std::string cluster) : cluster_(std::move(cluster)) {}

  /// Takes all firing alerts. Returns the body of a request if they have changed or are due to be
  /// repeated. It includes the recently resolved ones, so each request supersedes all earlier ones.
  std::optional<std::string> update(const std::vector<Alert>& firing, Now now);

 private:
  struct Entry {
    Alert alert;
    std::optional<Now> resolved_at{};
  };

  std::string cluster_;
  /// By alert_key() and severity. Labels identify an alert, so one that becomes critical is new.
  std::map<std::string, Entry> entries_;
  Tick sent_at_{};
};

}  // namespace skep::coordinator
