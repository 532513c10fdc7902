// A run of a member's transactions that becomes one segment.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "agent/backup/archive/member_history.h"
#include "common/units.h"

namespace skep::backup {

struct Batch {
  HistoryPoint from{};
  HistoryPoint to{};
  Bytes size{};
  std::uint64_t transactions = 0;  // Of the cluster.
  Utc first_time = Utc::max();     // As in SegmentRecord.
  Utc last_time{};
  bool internal = true;   // It only changes Skep's own schema.
  bool complete = false;  // The member had no transaction after `to`.

  /// Returns an empty batch. `time` is the latest time of the transactions up to `point`.
  static Batch after(const HistoryPoint& point, Utc time) {
    return {.from = point, .to = point, .last_time = time};
  }

  bool empty() const { return from.gtid == to.gtid; }
  bool has_holes() const { return transactions < to.gtid.sequence - from.gtid.sequence; }
  bool full() const;

  /// Adds the member's new transactions until the batch is full. Fails like follow_history(), and
  /// then keeps those before the failure.
  Result<void> extend(const std::string& directory, Utc now);
};

/// Makes every 8th, 64th and 512th upload repeat that many batches, so that a reader needs few
/// segments although one is uploaded every few seconds.
class BatchMerger {
 public:
  /// Returns what to upload for `batch`: itself, or a longer run that ends with it.
  Batch widen(const Batch& batch) const;

  /// Records that widen(`batch`) was uploaded.
  void add(const Batch& batch);

 private:
  bool is_final(const Batch& batch) const;

  std::vector<Batch> recent_;
};

}  // namespace skep::backup
