// Gives a member's clients time to disconnect before it is stopped.

#pragma once

#include <cstdint>
#include <optional>

#include "agent/tasks/task.h"

namespace skep::agent::tasks {

/// Waits until the Galera reconciler has removed the member from Consul (GaleraSpec::drained), and
/// then up to 30 s for the TCP connections that existed at that moment. Later ones come from
/// clients that do not use Consul, and would keep coming. Never fails.
class DrainTask : public Task {
 public:
  Result<Step> next(const TaskInput& input) override;

 private:
  Step poll();
  Step on_registration(const TaskInput& input);
  Step on_connections(const TaskInput& input);

  bool polled_ = false;                      // The previous step was poll().
  std::optional<Duration> deregistered_at_;  // Compared with TaskInput::elapsed.
  std::optional<std::uint64_t> highest_id_;  // Of the connections to wait for.
  std::string activity_ = "waiting for the member to leave Consul's DNS";
};

}  // namespace skep::agent::tasks
