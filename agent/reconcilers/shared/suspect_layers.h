// Unsure layers: those of an image whose pull had not ended (docker::kPullingPath).  Whoever starts
// the engine takes them off first: once it runs, it counts them as whole.

#pragma once

#include <span>
#include <string>
#include <vector>

#include "agent/clients/docker.h"
#include "agent/reconcile/reconciler.h"

namespace skep::agent::docker {

struct SuspectLayer {
  std::string path;
  std::string removal_path;  // named so, the engine takes it off with all that belongs to it
};

constexpr std::size_t kSuspectLayerProbeCount = 1 + kImageStores.size();
std::vector<Effect> suspect_layer_probes();

/// `seen` begins with the answers to those looks.
Result<std::vector<SuspectLayer>> find_suspect_layers(std::span<const EffectResult> results);

/// Only while the engine is stopped.
Change discard_layer(const SuspectLayer& layer);

}  // namespace skep::agent::docker
