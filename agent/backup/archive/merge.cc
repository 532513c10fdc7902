#include "agent/backup/archive/merge.h"

#include <set>

#include "agent/backup/plan/ranges.h"

namespace skep::backup {
namespace {

/// A search that listed the catalog before a merged segment appeared has this long to finish.
constexpr Duration kMergeGracePeriod = std::chrono::minutes(10);

}  // namespace

Result<void> forget_merged_segments(Repository& repository, const Catalog& catalog, Utc now) {
  std::set<SnapshotId> merged;
  for (const SegmentRecord& segment : catalog.segments) merged.insert(segment.snapshot.id);
  for (const SegmentRecord* segment : essential_segments(catalog, now - kMergeGracePeriod)) {
    merged.erase(segment->snapshot.id);
  }
  if (merged.empty()) return {};
  RETURN_IF_ERROR(repository.forget({merged.begin(), merged.end()}));
  return repository.compact_index();
}

}  // namespace skep::backup
