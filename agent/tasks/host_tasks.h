// The tasks that maintain a node's operating system.

#pragma once

#include <cstddef>
#include <cstdint>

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

/// Succeeds in the first boot after the one in which it started, so it never reboots twice. Fails
/// with Reason::RebootFailed if the agent is still running long after it asked systemd to reboot.
class RebootTask : public Task {
 public:
  Result<Step> next(const TaskInput& input) override;
  /// The reconcilers would try to restart the services that the shutdown stops.
  bool is_exclusive() const override { return true; }

 private:
  enum class Phase : std::uint8_t { Initial, Requested, Waiting };

  Phase phase_ = Phase::Initial;
  std::string failure_ = "systemd accepted the request, but did not shut down";
};

}  // namespace skep::agent::tasks
