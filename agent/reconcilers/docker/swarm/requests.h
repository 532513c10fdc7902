// Builds the requests that change the swarm.

#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "agent/reconcilers/docker/swarm/decide.h"

namespace skep::agent::swarm {

/// The time limit for leaving the swarm or updating one of its nodes.
constexpr Duration kLeaveTimeout{30'000};

/// Returns a POST to the Docker API. A null `body` sends none.
Change post(std::string description, std::string path, const nlohmann::json& body,
            Duration timeout);

/// Leaves the swarm, even if this node is a manager.
Change leave(std::string description);

/// Returns the command with which the operator does the same.
/// It includes `skep ssh`, so that pasting it cannot dissolve a swarm on the operator's machine.
std::string leave_command(const Desired& desired);

}  // namespace skep::agent::swarm
