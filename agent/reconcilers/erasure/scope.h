// Determines what an erasure may unmount and delete, so that it cannot reach the database's files.

#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "protocol/spec/host.h"

namespace skep::agent::erasure {

/// All members are absolute paths.
struct Scope {
  /// What is mounted in `docker`, and Docker's network namespaces. No entry is inside another.
  std::vector<std::string> mounts;
  std::vector<std::string> docker;  // The entries of Docker's directory, except for `kept`.
  std::vector<std::string> kept;    // Those entries that hold files of the database.
  std::vector<std::string> consul;  // Consul's directories. They may not exist.
  bool btrfs = false;               // Docker's directory may contain subvolumes.
};

inline constexpr std::size_t kScopeProbeCount = 4;
std::vector<Effect> scope_probes(const protocol::DiskSpec& disk);

/// Parses the results of scope_probes(). Fails with Reason::VolumeNotMounted without both volumes,
/// and refuses with Reason::ErasureUnsafe if the state cannot be told apart from other data.
Result<Scope> read_scope(std::span<const EffectResult> results, const protocol::DiskSpec& disk);

}  // namespace skep::agent::erasure
