// Metrics: a view in Prometheus' text format (version 0.0.4).  Pure.

#pragma once

#include <optional>
#include <string>

#include "common/time.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

struct ServiceMetrics {
  std::size_t firing_alerts = 0;  // standing
  bool operation_in_progress = false;
  bool monitoring_failed = false;  // no watch can go on: the view is the last one there was
};

/// Without a view yet: only that the coordinator is there.
std::string render_metrics(const std::optional<View>& view, const ServiceMetrics& service, Utc now);

inline constexpr const char* kMetricsContentType = "text/plain; version=0.0.4; charset=utf-8";

}  // namespace skep::coordinator
