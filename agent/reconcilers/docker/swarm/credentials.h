// Rotates the swarm's join tokens and its root CA. See "Credentials" in README.md.

#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string_view>

#include "agent/clients/json.h"
#include "agent/reconcilers/reconciler.h"
#include "protocol/spec/docker.h"

namespace skep::agent::swarm {

struct Credentials {
  /// The versions of the SwarmSpec for which a rotation was last started.
  std::uint64_t token_version = 0;
  std::uint64_t ca_version = 0;
  bool rotating = false;  // Some node still has a certificate from the previous CA.
  Secret document{};      // The body of GET /swarm. Empty if the request failed.
};

/// `swarm` is the root of `document`.
Credentials read_credentials(const JsonView& swarm, std::string_view document);

/// Returns the "Spec" for POST /swarm/init. Set `is_new` unless it recovers quorum.
nlohmann::json initial_settings(const protocol::SwarmSpec& desired, bool is_new);

/// Returns the update that starts a rotation, if `desired` has a higher version.
std::optional<Change> rotate_credentials(const Credentials& current,
                                         const protocol::SwarmSpec& desired);

}  // namespace skep::agent::swarm
