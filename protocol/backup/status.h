// What a node's backup service reports in health samples. Times are by the nodes' clocks.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/reason.h"
#include "common/result.h"
#include "protocol/backup/job.h"
#include "protocol/backup/list.h"

namespace skep::protocol {

enum class BackupActivity : std::uint8_t {
  Service,     // Running at all, and choosing the backup node.
  Repository,  // Reading the catalog, and owning the repository.
  Archive,
  Create,
  Verify,
  Prune,
  Merge,
  State,  // Uploading the coordinator's state.
  Replay,
  Read,
};

constexpr EnumNames<10> enum_names(BackupActivity) {
  return {"service", "repository", "archive", "create", "verify",
          "prune",   "merge",      "state",   "replay", "read"};
}

/// The last attempt at an activity has failed. It is retried.
struct BackupProblem {
  BackupActivity activity = BackupActivity::Service;
  Utc since{};                 // The first of the consecutive failures. Zero if not known.
  std::uint32_t failures = 0;  // Their number. A single one is normal when a member restarts.
  ReasonCode reason{};
  std::string message{};
  Explanation explanation{};
  bool operator==(const BackupProblem&) const = default;
};

void fields(Is<BackupProblem> auto& m, auto&& f) {
  f("activity", m.activity);
  f("since", m.since);
  f("failures", m.failures);
  f("reason", m.reason);
  f("message", m.message);
  f("explanation", m.explanation);
}

/// A period of the current timeline that cannot be restored, because binlogs are missing.
struct ArchiveGap {
  Utc from{};
  std::optional<Utc> to{};  // Unset while the gap is open: no backup has been made since.
  bool operator==(const ArchiveGap&) const = default;
};

void fields(Is<ArchiveGap> auto& m, auto&& f) {
  f("from", m.from);
  f("to", m.to);
}

/// What the repository holds of the current timeline.
struct RepositorySummary {
  std::uint32_t backups = 0;                  // Of all timelines.
  std::optional<ListedBackup> last_backup{};  // Its verification may have failed.
  std::optional<ListedBackup> last_verified{};
  std::optional<Utc> state_time{};     // When the coordinator's state was last saved.
  std::optional<ListedRange> range{};  // The newest restorable range.
  std::optional<ArchiveGap> last_gap{};
  std::optional<Utc> next_backup{};        // In the past while it is due. Unset without a schedule.
  std::optional<Utc> next_verification{};  // Likewise. Also unset until there is a new backup.
  std::optional<Utc> next_replay{};        // Likewise.
  std::optional<Utc> next_read{};          // Likewise.
  std::vector<ListedFailure> failures{};   // The newest for each reason.
  bool operator==(const RepositorySummary&) const = default;
};

void fields(Is<RepositorySummary> auto& m, auto&& f) {
  f("backups", m.backups);
  f("last_backup", m.last_backup);
  f("last_verified", m.last_verified);
  f("state_time", m.state_time);
  f("range", m.range);
  f("last_gap", m.last_gap);
  f("next_backup", m.next_backup);
  f("next_verification", m.next_verification);
  f("next_replay", m.next_replay);
  f("next_read", m.next_read);
  f("failures", m.failures);
}

struct RunningBackupJob {
  std::string id{};
  BackupJobKind kind = BackupJobKind::Create;
  Utc started{};
  BackupJobProgress progress{};
  bool operator==(const RunningBackupJob&) const = default;
};

void fields(Is<RunningBackupJob> auto& m, auto&& f) {
  f("id", m.id);
  f("kind", m.kind);
  f("started", m.started);
  f("progress", m.progress);
}

struct BackupStatus {
  bool alive = false;  // The service has reported recently. If not, only `problems` is set.
  bool is_backup_node = false;
  std::optional<RunningBackupJob> job{};
  /// Set on the backup node once it has read the repository. A former backup node repeats its last
  /// summary for as long as it cannot reach the repository.
  std::optional<RepositorySummary> repository{};
  /// Only on the backup node, with binlogs: the time since the archive last had every transaction
  /// of the applications. It is below 10 s in a healthy cluster, busy or idle.
  std::optional<Duration> archive_lag{};
  std::vector<BackupProblem> problems{};  // At most one for each activity.
  bool operator==(const BackupStatus&) const = default;
};

void fields(Is<BackupStatus> auto& m, auto&& f) {
  f("alive", m.alive);
  f("is_backup_node", m.is_backup_node);
  f("job", m.job);
  f("repository", m.repository);
  f("archive_lag_ms", m.archive_lag);
  f("problems", m.problems);
}

/// The file through which the service reports to the agent, in BackupPaths::run.
struct BackupStatusFile {
  static constexpr const char* kName = "status.json";
  Duration written{0};  // The time since boot. The service writes every second.
  BackupStatus status{};

  bool is_recent(Tick now) const { return Tick(written) > now - Duration{10'000}; }
};

void fields(Is<BackupStatusFile> auto& m, auto&& f) {
  f("written_ms", m.written);
  f("status", m.status);
}

/// Returns the error with Reason::BackupServiceDown.
Error backup_service_down(const NodeId& node);

}  // namespace skep::protocol
