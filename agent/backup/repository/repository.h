// The backup repository, as the rest of skep-backup sees it.

#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/backup/catalog/catalog.h"
#include "agent/backup/catalog/ownership.h"
#include "common/result.h"

namespace skep::backup {

/// Writes content to a blocking pipe, or lets a child process do so. It must not close `pipe`, and
/// no copy of it may stay open afterwards. Writes fail with EPIPE once the upload has failed.
using Producer = std::function<Result<void>(int pipe)>;

/// Reads content from a blocking pipe, which it must not close. It may stop early. The end of the
/// pipe does not mean that the content is complete: only the result of the download does.
using Consumer = std::function<Result<void>(int pipe)>;

struct RepairOptions {
  /// Downloads everything, which is the only way to find files that have the right size but the
  /// wrong content.
  bool reads_data = true;
  /// Also removes locks that may be alive, and files that restic cannot decode.
  bool by_operator = false;
  bool has_other_jobs = false;  // Shared locks then stay, if they block only deleting.
  std::function<void(std::string_view phase)> on_phase = [](std::string_view) {};
};

struct RepairOutcome {
  std::vector<std::string> actions;  // What was changed, for display.
  std::vector<SnapshotId> lost;      // The short IDs of the snapshots that lack data. They stay.
};

/// Every call blocks and costs about half a second of CPU time. Errors have one of the reasons
/// Repository* and a remedy, and contain no secrets. Calls do not check ownership: see claim().
class Repository {
 public:
  virtual ~Repository() = default;

  /// Fails with Reason::RepositoryNotFound if the location is empty. Takes no lock.
  virtual Result<Catalog> catalog() = 0;

  /// Creates the repository in an empty location.
  virtual Result<void> initialize() = 0;

  /// Stores `record`, whose `snapshot` is ignored, with the content that `produce` writes. There
  /// is a snapshot only if `produce` succeeded, whichever process is killed. If the upload fails
  /// first, its error is returned, and otherwise that of `produce`, which is called at most once.
  virtual Result<Snapshot> upload(const Record& record, const Producer& produce) = 0;

  /// Passes the content of a stream, a segment or a state to `consume`. If the download fails
  /// first, its error is returned, and otherwise that of `consume`. It also works if the
  /// repository is full or read-only. Fails with Code::NotFound if the snapshot is gone.
  virtual Result<void> download(const Record& record, const Consumer& consume) = 0;

  /// Removes snapshots from the catalog, in no particular order. This frees no space. Fails with
  /// Reason::RepositoryCorrupted if the last catalog had unreadable snapshots.
  virtual Result<void> forget(const std::vector<SnapshotId>& snapshots) = 0;

  /// Deletes the data that no snapshot uses, in steps between which uploads get their turn.
  virtual Result<void> free_space() = 0;

  /// Merges the index files, of which every upload adds one and reads all.
  virtual Result<void> compact_index() = 0;

  /// Salvages damaged files and makes the index match the data, so that later uploads do not rely
  /// on what is gone. It deletes nothing that can still be read, and nothing from a sound
  /// repository. Fails with Reason::RepositoryAppendOnly if there is damage and the server refuses
  /// to delete.
  virtual Result<RepairOutcome> repair(const RepairOptions& options) = 0;

  /// Like upload(), for content that is in memory or for a record without content.
  Result<Snapshot> add(const Record& record, std::string_view content = {});

  /// Like download(), but returns the content. Fails with Code::Corrupt if it exceeds `max`.
  Result<std::string> read(const Record& record, Bytes max);

  /// Returns the catalog if `claimant` may write, and fails like decide_claim() if not.
  /// Records a new owner where that is due. Two nodes must not initialize an empty location at the
  /// same time: each would store its own key, and the repository could not be opened.
  Result<Catalog> claim(const Claimant& claimant, bool may_initialize = true);
};

}  // namespace skep::backup
