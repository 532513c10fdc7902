// Logs the progress of operations line by line, for output that is not a terminal. Pure.

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// How often a long step is logged.
inline constexpr Duration kProgressLogInterval{60'000};
inline constexpr std::size_t kStepStatusWidth = 9;

/// Returns "[1:10] sw3  done     TEXT". An empty `node` stands for the cluster.
std::string progress_log_line(const View& view, const NodeId& node, std::string_view status,
                              const std::string& text);

class OperationLog {
 public:
  /// With `verbose`, every change of a step's activity is logged.
  explicit OperationLog(bool verbose) : verbose_(verbose) {}

  /// Takes the latest status and returns the new lines about the operation that the run follows:
  /// one when a step starts or ends, one when a transfer is under way, and one a minute in between.
  std::vector<std::string> update(const View& view);

 private:
  /// What has been logged about the first step whose end has not been.
  struct LoggedStep {
    std::size_t index = 0;
    bool started = false;
    bool transfer = false;
    Duration at{0};  // The time of its last line, from the start of the run.
    std::string activity{};
  };

  void log_steps(const View& view, const OperationView& operation, std::vector<std::string>& lines);

  bool verbose_;
  OperationId id_ = 0;
  LoggedStep logged_;
};

}  // namespace skep::coordinator
