// The configuration of the program skep-backup. See agent/backup/README.md.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "common/result.h"
#include "protocol/mariadb/binlog_settings.h"
#include "protocol/spec/backup.h"
#include "protocol/spec/galera.h"

namespace skep::protocol {

inline constexpr const char* kBackupProgram = "/opt/skep/bin/skep-backup";
/// The agent writes this file, which only root can read.
inline constexpr const char* kBackupSettingsPath = "/etc/skep/backup.json";

struct BackupPaths {
  std::string bundle{};  // Contains bin/restic and lib/.
  std::string cache{};   // For restic. If empty, restic runs without a cache.
  std::string spool{};   // Holds jobs and the coordinator's sealed state. It survives a reboot.
  std::string run{};     // On a tmpfs. Holds the status and other small files.
  std::string volume{};  // The database volume. The data directory is its entry "data".
  std::string socket{};  // The member's Unix socket.
  bool operator==(const BackupPaths&) const = default;
};

/// The read-only commands need only `backup.repository`, `cluster_name` and `paths.bundle`.
struct BackupSettings {
  BackupSpec backup{};
  std::string cluster_name{};
  ClusterId cluster{};
  NodeId node{};
  std::string state_uuid{};   // The cluster's timeline. Empty until the first bootstrap.
  ServerSettings server{};    // What the member runs with.
  std::uint32_t members = 1;  // The number of data members in the cluster.
  bool standby = false;       // The node is drained or paused, or its rows differ from the others'.
  /// The job runs on the coordinator's computer. `paths.spool`, if set, is then a directory that
  /// lasts, and that no node can read or write.
  bool on_coordinator = false;
  std::map<std::string, Secret> proxy_environment{};  // http_proxy, https_proxy and no_proxy.
  std::optional<std::uint32_t> user{};  // restic's uid and gid. Unset on the operator's computer.
  BackupPaths paths{};
  SiteNumber site = 0;
  std::vector<SiteNumber> paired_sites{};  // The member keeps the binlogs that these still need.

  /// Returns the GTID domain of the member's cluster. A backup's is in its own GTID.
  std::uint32_t domain() const { return binlog_identity(site).domain; }
  bool operator==(const BackupSettings&) const = default;
};

/// Returns one line of JSON, which includes the secrets.
Secret encode_backup_settings(const BackupSettings& settings);

/// Missing keys keep their defaults. Fails with Code::Invalid, and never quotes `text`.
Result<BackupSettings> decode_backup_settings(std::string_view text);

}  // namespace skep::protocol
