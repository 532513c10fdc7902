// How available writes have been. packaging/docs/monitoring.md explains the figures.

#pragma once

#include <optional>
#include <vector>

#include "common/time.h"
#include "coordinator/model/ledger/availability_history.h"

namespace skep::coordinator {

struct AvailabilityWindow {
  Duration observed{0};     // The part of the window in which a coordinator was watching.
  Duration unavailable{0};  // The part of that in which clients could not write.

  /// From 0 to 1. Unset if nothing was observed.
  std::optional<double> ratio() const {
    if (observed <= Duration{0}) return std::nullopt;
    return 1 - std::chrono::duration<double>(unavailable) / observed;
  }
};

struct AvailabilityView {
  AvailabilityWindow hour{};
  AvailabilityWindow day{};
  AvailabilityWindow month{};         // 30 days.
  std::vector<Incident> incidents{};  // Of those days, newest first.
};

}  // namespace skep::coordinator
