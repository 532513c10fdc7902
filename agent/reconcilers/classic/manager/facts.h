// Observes the manager's container, and its image, certificate and token.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/docker.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::manager {

constexpr const char* kDirectory = "/etc/skep/swarm-manager";
constexpr const char* kTokenPath = "/etc/skep/swarm-manager/token";

struct Facts {
  std::optional<docker::Container> container{};
  std::optional<std::string> token{};

  // Observed only if the node should run a manager.
  std::vector<std::string> log{};  // The last few lines.
  InstalledIdentity identity{};    // Has a defect unless it also authenticates a client.
  bool has_image = false;
};

inline bool is_wanted(const protocol::NodeSpec& spec) {
  return spec.manager.enabled && !spec.down;
}

std::vector<Effect> probes(const protocol::NodeSpec& spec);
/// Fails if Docker or a file could not be read.
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::manager
