// Metrics: a view in Prometheus' text format (version 0.0.4).  Pure.

#pragma once

#include <optional>
#include <string>

#include "common/time.h"
#include "coordinator/model/view.h"

namespace skep::coordinator {

struct WatchState {
  std::size_t alerts = 0;  // standing
  bool changing = false;
  bool in_vain = false;  // no watch can go on: the view is the last one there was
};

/// Without a view yet: only that the coordinator is there.
std::string metrics_text(const std::optional<View>& view, const WatchState& watch, Utc now);

inline constexpr const char* kMetricsType = "text/plain; version=0.0.4; charset=utf-8";

}  // namespace skep::coordinator
