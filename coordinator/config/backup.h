// The section `backup` of skep.yaml.

#pragma once

#include <array>
#include <string>
#include <string_view>

#include "common/units.h"
#include "protocol/spec/backup.h"

namespace skep::coordinator {

/// The days of a weekly schedule, in the order of protocol::BackupSchedule::offset.
inline constexpr std::array<std::string_view, 7> kScheduleDays{
    "thursday", "friday", "saturday", "sunday", "monday", "tuesday", "wednesday"};

struct BackupConfig {
  bool enabled = false;
  bool declined = false;  // `backup: false`: the operator knows that Skep makes no backups.
  /// In restic's syntax. If empty, the provider's own repository is used.
  std::string repository{};

  /// Paths, each empty if it is not set. cli/inputs/backup_inputs.h has the default password file.
  std::string password_file{};
  std::string environment_file{};
  std::string ssh_key_file{};
  std::string known_hosts_file{};
  std::string ca_file{};

  bool append_only = false;
  protocol::BackupSchedule schedule{};
  protocol::BackupRetention keep{};

  struct Binlog {
    bool enabled = false;  // Never true without backups.
    Bytes max_local_size = gib(1);
  };
  Binlog binlog{};

  /// The location and the files' contents as `skep up` last read them. Set when a run starts. See
  /// pki/repository_access.h.
  protocol::RepositoryAccess access{};
};

}  // namespace skep::coordinator
