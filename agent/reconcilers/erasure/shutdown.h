// Stops Docker and all of its containers without depending on the daemon.

#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "agent/reconcilers/reconciler.h"

namespace skep::agent::erasure {

/// containerd has a directory here for each running container of Docker's, named by its ID.
inline constexpr const char* kTasksPath = "/run/containerd/io.containerd.runtime.v2.task/moby";

inline constexpr std::size_t kShutdownProbeCount = 6;
std::vector<Effect> shutdown_probes();

/// Returns probes for the remaining containers. `results` begins with those of shutdown_probes().
std::vector<Effect> container_probes(std::span<const EffectResult> results);

/// Returns Satisfied once nothing runs. `containers` are the results of container_probes().
/// The Galera member gets the time to shut down cleanly.
Result<Decision> next_shutdown_step(std::span<const EffectResult> results,
                                    std::span<const EffectResult> containers);

}  // namespace skep::agent::erasure
