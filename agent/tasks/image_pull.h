// Loads or pulls one image as part of a task. It follows the images reconciler's decisions, and so
// has the same protection against a power cut.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/reconcilers/docker/images/facts.h"
#include "agent/reconcilers/reconciler.h"
#include "agent/tasks/task.h"

namespace skep::agent::tasks {

class ImagePull {
 public:
  /// Like Task::next(). Returns Succeeded once `image` is present and flushed to disk.
  Result<Step> next(const TaskInput& input, const std::string& image);

 private:
  std::vector<EffectResult> observed_;  // The results of the current round of probes.
  images::Desired desired_;             // Fixed during a round, even if the spec changes.
  bool probing_ = false;
  std::optional<Change> change_;  // The change in flight.
  int changes_ = 0;
};

}  // namespace skep::agent::tasks
