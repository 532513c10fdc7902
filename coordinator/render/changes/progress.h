// Presents a running command as a short list of steps: those of its operation, or else those that
// each node goes through. Pure.

#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "coordinator/model/request.h"
#include "coordinator/model/view/view.h"
#include "coordinator/render/changes/operation_log.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

class ProgressTracker {
 public:
  /// With `verbose`, the log also shows what each reconciler is doing.
  ProgressTracker(RunKind kind, bool verbose)
      : kind_(kind), verbose_(verbose), operation_log_(verbose) {}

  /// Takes the latest status snapshot and returns the new log lines. A node gets a line when it
  /// starts or ends a step or meets a new problem, and once a minute in between. Very short steps
  /// are not logged.
  std::vector<std::string> update(const View& view);

  /// Returns the list of steps to draw on a terminal. Call update() with the same view first.
  std::vector<std::string> screen(const View& view, const Style& style) const;

 private:
  /// A node's current step and what was logged about it. Times count from the run's start.
  struct NodeProgress {
    std::size_t step = 0;  // An index into steps(), or its size when the node has finished.
    Duration started{0};
    Duration last_logged{0};
    bool announced = false;  // The start of this step has been logged.
    std::set<ReasonCode> logged_problems;
    std::string logged_activity;
  };

  /// Returns the operation to show instead of the steps of each node, or null.
  const OperationView* shown_operation(const View& view) const;
  std::span<const std::string_view> steps(const View& view) const;
  std::size_t current_step(const View& view, const NodeView& node) const;
  void update_node(const View& view, const NodeView& node, std::vector<std::string>& lines);
  std::string step_status(const View& view, std::size_t step, const Style& style) const;

  RunKind kind_;
  bool verbose_;
  bool erasing_ = false;  // The steps are those of a rebuild's teardown.
  OperationLog operation_log_;
  std::map<NodeId, NodeProgress> nodes_;
};

}  // namespace skep::coordinator
