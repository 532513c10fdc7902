// How restic is started for each kind of repository: S3, SFTP, REST or a mounted path.

#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "common/secret.h"
#include "common/time.h"
#include "protocol/backup/settings.h"

namespace skep::backup {

inline constexpr const char* kResticSearchPath = "/usr/local/bin:/usr/bin:/bin";

/// How long a backup or a restore lets restic repeat a request that fails. restic's own limit is 15
/// minutes.
inline constexpr Duration kLongOutageLimit = std::chrono::minutes(10);

/// Passwords and keys are files in memory, which restic inherits as descriptors. It runs in its own
/// /proc/PID, so that even its ssh, which closes descriptors, can open them as "fd/NUMBER".
struct ResticSetup {
  static constexpr std::size_t kFirstFile = 6;

  std::vector<std::string> argv;         // Up to restic's command.
  std::vector<std::string> environment;  // "NAME=value"
  std::vector<Secret> files;             // Numbered from kFirstFile.
  std::optional<std::uint32_t> user;     // The uid and gid. Unset on the operator's computer.
  std::string cache;                     // The directory for the cache and temporary files, if any.
  /// The option that lets a command read many files at once. Each snapshot and each index is a
  /// small file, so a distant repository would otherwise deliver only a hundred a second.
  std::string many_connections;
  Duration outage_limit{};  // Replaces the usual limits on failing and hanging requests.
  /// Called on another thread, again and again, while restic works or waits for the repository.
  /// restic's own limits then apply, so the caller's need not.
  std::function<void()> on_busy{};
  /// Sees each line of restic's standard error, and returns true if that is no sign of a failure.
  std::function<bool(std::string_view)> accepts_error{};
  std::string directory{};  // An empty one in which restic runs, if it writes files there.
};

/// restic does not read a file again that it has in its cache, and so does not notice its loss.
enum class ResticCache : std::uint8_t {
  Shared,  // By all processes of the node.
  Empty,   // The directory kEmptyCacheName within the shared one. Only one job at a time uses it.
};
inline constexpr const char* kEmptyCacheName = "trial";

ResticSetup make_restic_setup(const protocol::BackupSettings& settings, Duration outage_limit = {},
                              ResticCache cache = ResticCache::Shared);

/// Fails with Reason::RepositoryNotMounted if `path` is on the root file system or on that of
/// `data_path`. Otherwise a share that failed to mount would be replaced by a local repository.
Result<void> check_own_mount(const std::string& path, const std::string& data_path,
                             std::string_view mountinfo);

}  // namespace skep::backup
