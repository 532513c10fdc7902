// Compares the services that the containers need with those that the local Consul has.

#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/registration/containers.h"

namespace skep::agent::registration {

constexpr std::size_t kMaxServices = 256;  // On one node.

/// The revision of each service that Skep has registered for a container, by service ID.
using Registered = std::map<std::string, std::string>;

/// Parses GET /v1/agent/services. Skips all services that anybody else has registered.
Registered read_registered(const JsonView& services);

struct Observed {
  Registered registered;
  std::vector<Container> containers;
  std::map<std::string, Metadata> metadata;  // By container ID. It must have all `containers`.
};

struct Plan {
  std::deque<CallConsul> calls;      // Without a token.
  std::vector<std::string> skipped;  // For display: "CONTAINER: CAUSE".
};

/// Consul maintains a service with the token that registered it, so a new `token_version`
/// registers all services again.
Plan plan_changes(const Observed& observed, std::uint64_t token_version);

}  // namespace skep::agent::registration
