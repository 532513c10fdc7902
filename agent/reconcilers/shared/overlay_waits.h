// The waits for what a container needs to be attached to the overlay network.

#pragma once

#include <optional>

#include "agent/clients/docker.h"
#include "agent/reconcilers/reconciler.h"
#include "common/reasons/docker.h"

namespace skep::agent {

/// Returns a wait unless the daemon is part of a swarm of either kind.
inline std::optional<Wait> await_swarm(const docker::Info& info) {
  if (info.swarm_state == "active" || !info.cluster_store.empty()) return std::nullopt;
  return Wait{.reason = Reason::SwarmNotActive,
              .message = "waiting for swarm to become active (it is " + info.swarm_state + ")"};
}

/// Returns the wait for a classic swarm's store, which could not be read because of `error`.
inline Wait await_cluster_store(const Error& error) {
  return {.reason = Reason::AwaitingConsulLeader,
          .message = "waiting for Consul, which stores the overlay network",
          .explanation = {.cause = "No container can join the overlay without a Consul leader.",
                          .evidence = {error.message},
                          .fix = {"Bring a majority of the Consul servers online."}}};
}

}  // namespace skep::agent
