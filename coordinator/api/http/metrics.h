// Renders the cluster's status in the Prometheus text format, version 0.0.4.

#pragma once

#include <optional>
#include <string>

#include "common/time.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// The state of the `skep serve` process itself.
struct ServiceMetrics {
  std::size_t firing_alerts = 0;
  bool request_in_progress = false;  // A request that may disrupt any node, such as `skep up`.
  bool monitoring_failed = false;    // If true, the cluster's status dates from before the failure.
};

/// Returns all metrics for the status snapshot `view`, or only skep_monitoring_active without one.
std::string render_metrics(const std::optional<View>& view, const ServiceMetrics& service, Utc now);

inline constexpr const char* kMetricsContentType = "text/plain; version=0.0.4; charset=utf-8";

}  // namespace skep::coordinator
