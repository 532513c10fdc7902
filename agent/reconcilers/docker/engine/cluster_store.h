// The failures that an engine can have only because it uses the local Consul as its cluster store.
// See "The cluster store" in README.md.

#pragma once

#include <optional>

#include "agent/reconcilers/docker/engine/desired.h"
#include "agent/reconcilers/docker/engine/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::engine {

/// Returns the probe for Facts::store_container, if one is needed.
std::optional<CallDocker> store_probe(const Facts& facts, const Desired& desired);

/// Returns the next step if Docker may only be waiting for Consul. Unlike a restart of Docker, none
/// of these steps stops the database. Returns nullopt once Consul no longer runs.
std::optional<Decision> unblock_store(const Facts& facts, const Desired& desired);

/// Makes `start` fail with Reason::EngineLacksClusterStore if that is why Docker last exited. The
/// start is still attempted, because another package may have been installed since.
void explain_unsupported_store(const Facts& facts, const Desired& desired, Change& start);

}  // namespace skep::agent::engine
