// Updates the operating system's packages with apt, dnf or yum.

#pragma once

#include <cstddef>

#include "agent/tasks/task.h"

namespace skep::agent::tasks {

/// Leaves held packages, which include Docker, at their versions, and keeps modified configuration
/// files. Fails with Reason::PackageUpdateFailed and the end of the package manager's output.
class UpdatePackagesTask : public Task {
 public:
  Result<Step> next(const TaskInput& input) override;
  /// The packages reconciler would mistake a running transaction for an interrupted one.
  bool is_exclusive() const override { return true; }

 private:
  std::size_t commands_started_ = 0;
};

}  // namespace skep::agent::tasks
