// Decides the next step toward a configured, running Docker daemon.

#pragma once

#include "agent/reconcilers/docker/engine/desired.h"
#include "agent/reconcilers/docker/engine/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::engine {

/// Returns the next step. Fails with Reason::DockerNotInstalled or Reason::VolumeNotMounted.
/// Fails with Reason::EngineSettingsRejected once Docker runs with its previous options instead.
Result<Decision> decide(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::engine
