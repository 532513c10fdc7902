// Checks that a host's Docker can be part of a classic swarm. That takes the `cluster-store`
// option, which Docker 23.0 removed, and its Consul client, which Debian 12 leaves out of 20.10.

#pragma once

#include <string>

#include "agent/reconcilers/host/packages/facts.h"

namespace skep::agent::packages {

/// Refuses with Reason::EngineLacksClusterStore if the spec needs the option, and the Docker that
/// the host has, or is about to get, lacks it.
Result<void> check_cluster_store(const Facts& facts, const Desired& desired);

/// Returns that refusal for a host whose repositories have no suitable Docker.
Error no_classic_engine(std::string evidence);

}  // namespace skep::agent::packages
