// Deletes the data of a stopped member, or the copy that a restore has replaced, to make space for
// new data. Only `--discard-old-data` asks for this.

#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "agent/tasks/task.h"

namespace skep::agent::tasks {

class DiscardDataTask : public Task {
 public:
  explicit DiscardDataTask(const protocol::TaskSpec& task) : is_live_data_(task.copy.empty()) {}

  Result<Step> next(const TaskInput& input) override;
  bool is_exclusive() const override { return is_live_data_; }

 private:
  bool is_live_data_;
  std::optional<std::vector<Effect>> effects_;  // Unset until the volume has been listed.
  std::size_t started_ = 0;
  bool listing_ = false;
};

}  // namespace skep::agent::tasks
