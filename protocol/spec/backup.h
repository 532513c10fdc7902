// The part of a node spec that configures backups. Only data members receive it.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "common/secret.h"
#include "common/time.h"
#include "common/units.h"
#include "protocol/encoding/is.h"

namespace skep::protocol {

struct RepositoryAccess {
  std::string location{};  // In restic's syntax, without a password. Empty if backups are off.
  Secret password{};       // Encrypts the repository.
  std::map<std::string, Secret> environment{};  // Only AWS_* and RESTIC_REST_*.
  Secret ssh_key{};                             // For SFTP.
  std::string known_hosts{};                    // For SFTP.
  std::string ca{};                             // PEM. If empty, the system's CAs are trusted.
  bool append_only = false;                     // Nothing is pruned or merged.
  bool operator==(const RepositoryAccess&) const = default;
};

void fields(Is<RepositoryAccess> auto& m, auto&& f) {
  f("location", m.location);
  f("password", m.password);
  f("environment", m.environment);
  f("ssh_key", m.ssh_key);
  f("known_hosts", m.known_hosts);
  f("ca", m.ca);
  f("append_only", m.append_only);
}

/// Backups are due at `offset` plus each multiple of `interval`, counted from Thursday, 1970-01-01
/// 00:00 UTC. The default is daily at 02:00 UTC.
struct BackupSchedule {
  Duration interval = std::chrono::days(1);  // 0 turns all automatic backups off.
  Duration offset = std::chrono::hours(2);
  Duration verify_interval = std::chrono::days(7);  // 0 turns automatic verification off.
  bool operator==(const BackupSchedule&) const = default;
};

void fields(Is<BackupSchedule> auto& m, auto&& f) {
  f("interval_ms", m.interval);
  f("offset_ms", m.offset);
  f("verify_interval_ms", m.verify_interval);
}

/// A backup is kept if it is one of the `last` newest, or the newest of its day, week or month.
struct BackupRetention {
  std::uint32_t last = 3;
  std::uint32_t daily = 7;
  std::uint32_t weekly = 4;
  std::uint32_t monthly = 6;
  Duration binlogs = std::chrono::days(7);  // How far back every point stays restorable.
  bool operator==(const BackupRetention&) const = default;
};

void fields(Is<BackupRetention> auto& m, auto&& f) {
  f("last", m.last);
  f("daily", m.daily);
  f("weekly", m.weekly);
  f("monthly", m.monthly);
  f("binlogs_ms", m.binlogs);
}

struct BackupSpec {
  RepositoryAccess repository{};
  BackupSchedule schedule{};
  BackupRetention keep{};
  bool archive_binlogs = true;
  bool replays = false;  // Each backup is rolled forward as a trial, unless verification is off.
  Bytes max_local_binlogs = gib(1);  // On each member, whether they are archived yet or not.
  /// The ID of the backup that the cluster's timeline was restored from, if that entitles the
  /// cluster to take the repository over.
  std::string restored_backup{};
  /// The ID of the operation that last replaced a member's data, or 0. That is in no binlog, and
  /// earlier backups may have the replaced data, so each new ID calls for a new backup.
  std::uint64_t last_resync = 0;
  /// The repository of the primary that the cluster is seeded from. It is only read. Only the node
  /// that stages the copy has it, and only for that long.
  std::optional<RepositoryAccess> seed_repository{};

  bool enabled() const { return !repository.location.empty(); }
  bool operator==(const BackupSpec&) const = default;
};

void fields(Is<BackupSpec> auto& m, auto&& f) {
  f("repository", m.repository);
  f("schedule", m.schedule);
  f("keep", m.keep);
  f("archive_binlogs", m.archive_binlogs);
  f("max_local_binlogs", m.max_local_binlogs);
  f("restored_backup", m.restored_backup);
  f("replays", m.replays);
  f("last_resync", m.last_resync);
  f("seed_repository", m.seed_repository);
}

}  // namespace skep::protocol
