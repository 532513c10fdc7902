// Jobs: long work of skep-backup on one node. A job outlives the command or task that submitted it.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "protocol/backup/list.h"
#include "protocol/backup/repair.h"
#include "protocol/backup/target.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/mariadb/binlog_settings.h"
#include "protocol/spec/galera.h"

namespace skep::protocol {

enum class BackupJobKind : std::uint8_t {
  Create,   // Backs the member up.
  Verify,   // Like Replay, and then checks the tables.
  Prune,    // Removes what retention no longer keeps.
  Merge,    // Combines small binlog segments.
  Flush,    // Archives everything that the member has committed. It does not wait for other jobs.
  Stage,    // Prepares a restored data directory beside the member's.
  Extract,  // Restores one database into the live cluster, under a new name.
  Replay,   // Restores a backup into a scratch container, and rolls it forward to the next one.
  Read,     // Reads a part of the binlog archive back.
  Repair,   // Removes what blocks the repository. It does not wait for other jobs.
};

constexpr EnumNames<10> enum_names(BackupJobKind) {
  return {"create", "verify",  "prune",  "merge", "flush",
          "stage",  "extract", "replay", "read",  "repair"};
}

struct BackupJobRequest {
  std::string id{};  // See is_backup_job_id(). Empty in a TaskSpec: the agent derives it.
  BackupJobKind kind = BackupJobKind::Create;
  /// Stage, Extract. Verify, Replay: only the backup, by default the newest.
  RestoreTarget target{};
  std::string from_cluster{};  // Stage, Extract: the repository's owner, if it has another name.
  std::optional<ServerSettings> server{};  // Stage: replaces the member's settings.
  std::string database{};                  // Extract: the name in the backup.
  std::string as_name{};                   // Extract: the new name.
  bool checks_tables = false;              // Stage: also checks the copy like Verify.
  bool dry_run = false;                    // Prune.
  bool starts_archive = false;             // Create: a first backup, or one that closes a gap.
  bool after_damage = false;               // Create: first repairs the repository.
                                           // Read: a command has met damage at `target`.
                                           // Repair: the service has started it, not an operator.
  /// Prune: IDs of snapshots, or the name that a stopped prune has printed. If either is set, the
  /// job does nothing but remove or accept these.
  std::vector<std::string> remove{};
  std::vector<std::string> accept{};
  RepositoryRepairRequest repair{};
  /// Stage: the copy comes from BackupSpec::seed_repository, and gets the identity of this site.
  std::optional<SiteNumber> seeds_site{};
  bool operator==(const BackupJobRequest&) const = default;
};

void fields(Is<BackupJobRequest> auto& m, auto&& f) {
  f("id", m.id);
  f("kind", m.kind);
  f("target", m.target);
  f("from_cluster", m.from_cluster);
  f("server", m.server);
  f("database", m.database);
  f("as_name", m.as_name);
  f("dry_run", m.dry_run);
  f("remove", m.remove);
  f("accept", m.accept);
  f("repair", m.repair);
  f("starts_archive", m.starts_archive);
  f("checks_tables", m.checks_tables);
  f("after_damage", m.after_damage);
  f("seeds_site", m.seeds_site);
}

/// Returns whether `id` consists of 1 to 64 lower-case letters, digits and hyphens.
bool is_backup_job_id(std::string_view id);

struct BackupJobProgress {
  std::string phase{};  // For display, such as "downloading".
  Bytes done{};
  Bytes total{};  // An estimate, or 0 if there is none.
  bool operator==(const BackupJobProgress&) const = default;
};

void fields(Is<BackupJobProgress> auto& m, auto&& f) {
  f("phase", m.phase);
  f("done", m.done);
  f("total", m.total);
}

/// Returns text for display, such as "downloading (1.0 GiB of 2.0 GiB)".
std::string describe_progress(const BackupJobProgress& progress);

struct BackupJobPhase {
  std::string name{};
  Duration elapsed{0};
  bool operator==(const BackupJobPhase&) const = default;
};

void fields(Is<BackupJobPhase> auto& m, auto&& f) {
  f("name", m.name);
  f("elapsed_ms", m.elapsed);
}

/// Each kind of job fills in the fields that apply to it.
struct BackupJobResult {
  std::string backup{};                // The ID of the backup that was created or restored.
  std::optional<Position> position{};  // Create: of the backup. Stage: of the copy, a new UUID.
  std::string gtid{};                  // Of the backed-up cluster's last transaction included.
  Utc time{};                          // The moment at which the data is consistent.
  std::string series{};
  Bytes size{};                    // Of the stream.
  Bytes stored{};                  // What the stream added to the repository.
  Bytes data_size{};               // Of the data directory.
  std::uint64_t tables = 0;        // The number checked or copied.
  std::uint64_t transactions = 0;  // The number replayed.
  ClusterId owner{};               // The cluster that owns the repository.
  PruneReport pruned{};
  RepositoryRepairReport repaired{};
  std::vector<BackupJobPhase> phases{};  // Measured from the job's progress reports.
  std::vector<std::string> notes{};      // For display.
  bool operator==(const BackupJobResult&) const = default;
};

void fields(Is<BackupJobResult> auto& m, auto&& f) {
  f("backup", m.backup);
  f("position", m.position);
  f("gtid", m.gtid);
  f("time", m.time);
  f("series", m.series);
  f("size", m.size);
  f("stored", m.stored);
  f("data_size", m.data_size);
  f("tables", m.tables);
  f("transactions", m.transactions);
  f("owner", m.owner);
  f("pruned", m.pruned);
  f("repaired", m.repaired);
  f("phases", m.phases);
  f("notes", m.notes);
}

/// What `skep-backup submit` and `follow` print. Encoding it needs protocol/encoding/fields.h.
struct BackupJobStatus {
  BackupJobProgress progress{};
  std::optional<BackupJobResult> result{};  // Set if the job has succeeded.
  std::optional<Error> error{};             // Set if it has failed or was canceled.

  bool finished() const { return result || error; }
  bool operator==(const BackupJobStatus&) const = default;
};

void fields(Is<BackupJobStatus> auto& m, auto&& f) {
  f("progress", m.progress);
  f("result", m.result);
  f("error", m.error);
}

}  // namespace skep::protocol
