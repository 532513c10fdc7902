#include "agent/backup/archive/batch.h"

#include <algorithm>
#include <span>
#include <utility>

#include "agent/backup/catalog/ranges.h"

namespace skep::backup {
namespace {

constexpr Bytes kFullBatchSize = mib(256);
/// A segment of this size is not merged any further. Uploading it delays the next by a second.
constexpr Bytes kFinalSegmentSize = mib(64);
constexpr std::size_t kMergeFactor = 8;
constexpr std::size_t kMaxMergedBatches = 512;

}  // namespace

bool Batch::full() const {
  return size >= kFullBatchSize;
}

Result<void> Batch::extend(const std::string& directory, Utc now) {
  if (full()) return {};
  // Imported transactions join the batch only with the next transaction of the cluster.
  std::uint64_t waiting = 0;
  const auto visit = [&](const binlog::Transaction& transaction, const BinlogPosition&) {
    waiting += transaction.end - transaction.begin;
    internal = internal && transaction.internal;
    first_time = std::min({first_time, transaction.time, now});
    if (!transaction.is_of_cluster()) return binlog::Next::Continue;
    ++transactions;
    size.count += std::exchange(waiting, 0);
    last_time = advance_time(last_time, transaction.time, now);
    return full() ? binlog::Next::Stop : binlog::Next::Continue;
  };
  auto result = follow_history(directory, to, visit);
  complete = result && waiting == 0 && !full();
  return result;
}

Batch BatchMerger::widen(const Batch& batch) const {
  if (batch.size >= kFinalSegmentSize) return batch;
  const std::size_t number = recent_.size() + 1;
  std::size_t count = is_final(batch) ? number : 1;
  while (number % (count * kMergeFactor) == 0) count *= kMergeFactor;
  const auto repeated = std::span(recent_).last(count - 1);
  Batch wide = batch;
  if (!repeated.empty()) wide.from = repeated.front().from;
  for (const Batch& each : repeated) wide.first_time = std::min(wide.first_time, each.first_time);
  return wide;
}

void BatchMerger::add(const Batch& batch) {
  if (is_final(batch)) {
    recent_.clear();
  } else {
    recent_.push_back(batch);
  }
}

bool BatchMerger::is_final(const Batch& batch) const {
  Bytes total = batch.size;
  for (const Batch& each : recent_) total.count += each.size.count;
  return total >= kFinalSegmentSize || recent_.size() + 1 == kMaxMergedBatches;
}

}  // namespace skep::backup
