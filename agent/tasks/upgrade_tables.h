// Runs mariadb-upgrade on the running member. Its changes are not replicated (galera.md 11.1).

#pragma once

#include "agent/tasks/task.h"

namespace skep::agent::tasks {

class UpgradeTablesTask : public Task {
 public:
  Result<Step> next(const TaskInput& input) override;

 private:
  bool started_ = false;
};

}  // namespace skep::agent::tasks
