// Repairs a Docker daemon that cannot start because one of its own files is damaged.

#pragma once

#include <optional>

#include "agent/reconcilers/docker/engine/desired.h"
#include "agent/reconcilers/docker/engine/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::engine {

/// Returns nullopt unless Docker's last start failed on a file that it can create again. The
/// swarm's state is set aside only with the coordinator's consent. Until then, `start` is retried.
std::optional<Decision> repair_damage(const Facts& facts, const Desired& desired,
                                      const Change& start);

}  // namespace skep::agent::engine
