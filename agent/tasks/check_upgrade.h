// The preflight of a major upgrade: checks that the running member can shut down cleanly, and that
// its gcache holds the writes that a restarting member misses. Fails with Reason::UpgradeUnsafe.

#pragma once

#include <cstdint>

#include "agent/tasks/task.h"

namespace skep::agent::tasks {

class CheckUpgradeTask : public Task {
 public:
  Result<Step> next(const TaskInput& input) override;

 private:
  enum class Phase : std::uint8_t { Start, ListPrepared, FirstSample, Pause, SecondSample };

  Phase phase_ = Phase::Start;
  std::uint64_t first_bytes_ = 0;  // The total size of all write sets at the first sample.
  Duration first_at_{0};
};

}  // namespace skep::agent::tasks
