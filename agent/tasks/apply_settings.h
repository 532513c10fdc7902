// Sets the dynamic variables that differ between TaskSpec::previous and TaskSpec::server on the
// running member. Fails with Reason::SettingsRejected and the server's error.

#pragma once

#include "agent/tasks/task.h"

namespace skep::agent::tasks {

class ApplySettingsTask : public Task {
 public:
  Result<Step> next(const TaskInput& input) override;

 private:
  bool sent_ = false;
};

}  // namespace skep::agent::tasks
