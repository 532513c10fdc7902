// How restic is started for each kind of repository: S3, SFTP, REST or a mounted path.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/secret.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

inline constexpr const char* kResticSearchPath = "/usr/local/bin:/usr/bin:/bin";

/// Passwords and keys are files in memory, which restic inherits as descriptors. It runs in its own
/// /proc/PID, so that even its ssh, which closes descriptors, can open them as "fd/NUMBER".
struct ResticSetup {
  static constexpr std::size_t kFirstFile = 6;

  std::vector<std::string> argv;         // Up to restic's command.
  std::vector<std::string> environment;  // "NAME=value"
  std::vector<Secret> files;             // Numbered from kFirstFile.
  std::optional<std::uint32_t> user;     // The uid and gid. Unset on the operator's computer.
  std::string cache;                     // The directory for the cache and temporary files, if any.
};

ResticSetup make_restic_setup(const protocol::BackupSettings& settings);

/// Fails with Reason::RepositoryNotMounted if `path` is on the root file system or on that of
/// `data_path`. Otherwise a share that failed to mount would be replaced by a local repository.
Result<void> check_own_mount(const std::string& path, const std::string& data_path,
                             std::string_view mountinfo);

}  // namespace skep::backup
