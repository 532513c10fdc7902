// The tasks of `skep disk encrypt`.

#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "agent/reconcilers/shared/disk_claim.h"
#include "agent/tasks/task.h"

namespace skep::agent::tasks {

/// Tries everything that an encrypted disk needs on a small file, while the node still has its
/// data: the tools, the kernel's dm-crypt, and each Tang server.
class TryEncryptionTask : public Task {
 public:
  explicit TryEncryptionTask(const Context& context);

  Result<Step> next(const TaskInput& input) override;
  std::vector<Effect> cleanup() const override;

 private:
  std::vector<Execute> trials_;
  std::size_t started_ = 0;
};

/// Gives up the node's data, by marking the claim for the wipe reconciler. Does nothing to a disk
/// that is encrypted already, and refuses one with data that was set aside.
class WipeDiskTask : public Task {
 public:
  Result<Step> next(const TaskInput& input) override;
  bool is_exclusive() const override { return true; }

 private:
  enum class Phase : std::uint8_t { Initial, ReadClaim, ListedVolume, ListedDisks, Marked };

  Result<Step> mark_claim(const EffectResult& disks);

  Phase phase_ = Phase::Initial;
  std::optional<Claim> claim_;
};

}  // namespace skep::agent::tasks
