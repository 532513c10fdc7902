// The systemd drop-in for docker.service, and the environment file that it names.

#pragma once

#include <string>

#include "agent/reconcilers/docker/engine/desired.h"

namespace skep::agent::engine {

/// Returns the drop-in, which adds the TLS listener and requires the volume to be mounted.
/// `program` is the path of dockerd.
std::string drop_in(const std::string& program, const Desired& desired);

/// Returns the variables that make Docker use the spec's proxy and store token, if it has them.
Secret environment_file(const protocol::NodeSpec& spec);

}  // namespace skep::agent::engine
