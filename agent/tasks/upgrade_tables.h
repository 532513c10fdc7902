// Upgrades the tables of the running member: MariaDB's own with mariadb-upgrade, and then all
// others with mariadb-check. The changes are not replicated (galera.md 11.1).

#pragma once

#include "agent/tasks/task.h"

namespace skep::agent::tasks {

class UpgradeTablesTask : public Task {
 public:
  Result<Step> next(const TaskInput& input) override;

 private:
  int programs_started_ = 0;
};

}  // namespace skep::agent::tasks
