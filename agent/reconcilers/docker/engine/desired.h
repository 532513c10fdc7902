// What the spec and the agent's state ask of the Docker daemon.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/reconcilers/context.h"

namespace skep::agent::engine {

struct Desired {
  std::string node;
  std::string address;  // The private address, the only one on which the TLS port listens.
  std::string docker_path;
  std::vector<std::string> resolvers;  // DNS servers to try after the local Consul.
  protocol::EngineSpec engine;
  bool in_container = false;  // The machine is a container, so Docker must use cgroupfs.
  bool down = false;
  bool hung = false;  // Requests have timed out for kDockerHangTimeout.
  std::optional<DockerRestart> restart{};
  Secret environment{};          // The contents of Paths::environment, which may be empty.
  bool uses_store = false;       // See cluster_store.h.
  bool may_reset_swarm = false;  // See damage.h.
};

}  // namespace skep::agent::engine
