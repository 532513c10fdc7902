// Lets a job wait for an unavailable repository, instead of discarding hours of work.

#pragma once

#include <atomic>
#include <functional>

#include "agent/backup/repository/repository.h"
#include "common/time.h"

namespace skep::backup {

/// Repeats the calls of another repository that fail because it is unreachable or locked. It does
/// so only after the first success, so that a job that has nothing to lose fails at once.
///
/// A download continues where it broke off, although restic has to fetch the start again. An upload
/// is repeated only if its producer has not been called. Deleting is never repeated.
class RetryingRepository final : public Repository {
 public:
  /// How long the repository may fail without any progress in between.
  static constexpr Duration kRetryTimeout = std::chrono::hours(6);
  /// Before any data has been transferred, a lock gets only the time that a step of a prune takes.
  /// One that nobody removes would otherwise occupy the node for hours, without a warning.
  static constexpr Duration kFirstLockTimeout{90'000};

  /// `sleep` blocks between attempts. `inner` and `clock` must outlive the object.
  RetryingRepository(Repository& inner, const Clock& clock, std::function<void(Duration)> sleep)
      : inner_(inner), clock_(clock), sleep_(std::move(sleep)) {}

  Result<Catalog> catalog() override;
  Result<Snapshot> upload(const Record& record, const Producer& produce) override;
  Result<void> download(const Record& record, const Consumer& consume) override;

  Result<void> initialize() override { return inner_.initialize(); }
  Result<void> forget(const std::vector<SnapshotId>& ids) override { return inner_.forget(ids); }
  Result<void> free_space() override { return inner_.free_space(); }
  Result<void> compact_index() override { return inner_.compact_index(); }
  Result<RepairOutcome> repair(const RepairOptions& options) override {
    return inner_.repair(options);
  }

 private:
  /// Returns false if `error` is final, and otherwise waits before the next attempt.
  bool wait_after(const Error& error, Tick last_progress) const;
  Result<void> copy_to(const Record& record, int output);

  Repository& inner_;
  const Clock& clock_;
  std::function<void(Duration)> sleep_;
  bool has_answered_ = false;
  std::atomic<bool> has_transferred_ = false;
};

}  // namespace skep::backup
