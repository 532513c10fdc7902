// Counts the consecutive failed starts of a container since the Docker daemon started.
//
// Some Docker faults last until the daemon is restarted, so retrying the container never helps.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "agent/clients/docker.h"
#include "agent/effects/effect.h"
#include "agent/reconcilers/reconciler.h"
#include "common/result.h"

namespace skep::agent {

/// Docker is restarted after this many failures. A network attachment times out after 20 s, and a
/// late swarm election costs one or two attempts. A worker cannot see whether there is a leader, so
/// it allows several minutes.
inline constexpr std::uint32_t kMaxFailedStarts = 3;
inline constexpr std::uint32_t kMaxFailedWorkerStarts = 10;

/// Returns the change that restarts Docker. It is disruptive, because it stops all containers.
Change restart_docker(std::string description);

struct StartAttempts {
  std::uint32_t failed = 0;
  std::string last_container;  // The ID of the container that was counted last.
  /// systemd's invocation ID of docker.service, which changes whenever Docker restarts.
  std::string invocation;
};

/// Returns the contents of the counter file.
std::string to_text(const StartAttempts& attempts);

/// Parses the results of reading the counter file and inspecting docker.service. The count is zero
/// if the file is missing or malformed, or if Docker has restarted since it was written.
Result<StartAttempts> read_attempts(const EffectResult& file, const EffectResult& unit);

/// Returns the change that counts this container's failure in the file at `path`. If it is already
/// counted, returns a Docker restart once `limit` is reached, and nullopt before that. The restart
/// is described as `description` followed by " N times: " and the container's error.
std::optional<Change> handle_failed_start(const StartAttempts& attempts,
                                          const docker::Container& container, std::string_view path,
                                          const std::string& description,
                                          std::uint32_t limit = kMaxFailedStarts);

/// Returns after how many failures like this one Docker must be restarted, or nullopt if the error
/// is not a failed network attachment or a swarm error explains it.
///
/// Docker can lose the ability to attach containers until it is restarted. This has been observed
/// after a power cut of all nodes, after a full disk, and after the daemon's manager had died. A
/// swarm without a leader causes the same error, but only managers can detect that.
std::optional<std::uint32_t> attach_failure_limit(const docker::Container& container,
                                                  const docker::Info& info);

}  // namespace skep::agent
