// Observes the overlay network, this node's probe container, and whether peers are reachable.
//
// Each node runs a small probe container on the overlay, which its peers contact as a test.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/docker.h"
#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/start_attempts.h"
#include "common/result.h"

namespace skep::agent::network {

constexpr std::string_view kProbe = "skep-probe";
constexpr std::uint16_t kProbePort = 7000;

/// A peer's probe container.
struct Target {
  std::string node;
  std::string address;  // On the overlay network.
};

/// Counts the failures to attach the probe container since Docker started.
constexpr std::string_view kAttachmentsPath = "/run/skep/attachments";

struct Facts {
  docker::Info info;
  std::optional<docker::Network> network;  // The network with the configured name.
  std::vector<docker::Network> all;
  std::optional<docker::Container> probe;
  StartAttempts attachments;    // From kAttachmentsPath.
  bool peer_reachable = false;  // At least one peer responded over the overlay.
};

std::vector<Effect> probes(const std::string& network);
/// Contacts the targets, if the probe container is running.
std::vector<Effect> follow_up_probes(const std::vector<Target>& targets,
                                     std::span<const EffectResult> results);
/// Parses the results of both sets of probes. An unreachable peer is not an error.
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::network
