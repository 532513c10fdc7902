// Reads what restic reports about the state of a repository.
//
// A node can add files, and restic quotes some of their content. What a line says is therefore
// only believed where nothing that is quoted can come before it on that line, or imitate it.

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/backup/catalog/catalog.h"
#include "common/result.h"

namespace skep::backup {

/// Follows the standard error of `restic snapshots`, and tells the files that it has fetched but
/// cannot decode from those that it has failed to fetch.
class UnreadableSnapshots {
 public:
  /// Returns true if `line` reports a file that cannot be decoded.
  bool add(std::string_view line);
  const std::vector<SnapshotId>& ids() const { return ids_; }

 private:
  bool has_failed_request_ = false;
  std::vector<SnapshotId> ids_;
};

/// Returns the error, with Reason::RepositoryCorrupted, that names `unreadable`.
Error unreadable_snapshots_error(const std::vector<SnapshotId>& unreadable);

struct CheckSummary {
  std::int64_t errors = 0;
  std::vector<std::string> damaged_packs;  // They exist, but do not have what the index says.
};

/// Returns nullopt unless `output` is that of `restic check --json`.
std::optional<CheckSummary> parse_check_summary(std::string_view output);

/// Follows the output of `restic repair snapshots --dry-run`.
class IncompleteSnapshots {
 public:
  void add(std::string_view line);

  /// Returns short IDs. A forged snapshot can add those of complete ones.
  std::vector<std::string> suspects() const { return {suspects_.begin(), suspects_.end()}; }
  /// Returns the number of snapshots that lack data. It is from the last line, and so is reliable.
  std::size_t count() const { return count_; }

 private:
  std::string current_;
  std::set<std::string> suspects_;
  std::size_t count_ = 0;
};

/// Returns a line for each backup that is among `lost`, and one for each other kind of record.
/// `lost` has short IDs.
std::vector<std::string> describe_lost(const Catalog& catalog, const std::vector<SnapshotId>& lost);

}  // namespace skep::backup
