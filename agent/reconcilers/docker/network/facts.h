// Observes the overlay network, this node's probe container, and whether peers are reachable.
//
// Each node runs a small probe container on the overlay, which its peers contact as a test.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/cluster_store.h"
#include "agent/clients/docker.h"
#include "agent/clients/probe_container.h"
#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/start_attempts.h"
#include "common/result.h"

namespace skep::agent::network {

/// A peer's probe container.
struct Target {
  std::string node;
  std::string address;  // On the overlay network.
};

struct Desired {
  std::string node;
  protocol::NetworkSpec network;
  std::string probe_address;
  std::vector<Target> targets;  // Empty in a single-node cluster.
  bool down = false;
  std::string probe_name{};
  Secret store_token{};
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
  /// Set if Docker has a cluster store and does not list the network.
  std::optional<Result<cluster_store::Snapshot>> store{};

  bool is_absent_from_store() const { return store && *store && (*store)->network_id.empty(); }
};

std::vector<Effect> probes(const Desired& desired);
/// Reads the store for Facts::store, or else contacts the targets if the probe container runs.
std::vector<Effect> follow_up_probes(const Desired& desired, std::span<const EffectResult> results);
/// Parses the results of both sets of probes. An unreachable peer is not an error.
Result<Facts> read(const Desired& desired, std::span<const EffectResult> results);

}  // namespace skep::agent::network
