// Parsers for the Docker API responses that the watchers read.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "agent/core/event.h"

namespace skep::agent {

/// Parses one line of GET /events. Returns nullopt unless it is a container event or a state change
/// of a swarm node.
std::optional<Event> parse_docker_event(std::string_view line);

/// Returns State.StartedAt from GET /containers/NAME/json in the format of the log API's `since`
/// parameter: "1764000000.123456789". Returns nullopt if the container has never started.
std::optional<std::string> parse_start_time(std::string_view inspect);

}  // namespace skep::agent
