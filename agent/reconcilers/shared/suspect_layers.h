// Finds image layers left by an interrupted pull (docker::kPullMarkerPaths). They may be incomplete
// and must be discarded before Docker starts, because the daemon would treat them as intact.

#pragma once

#include <span>
#include <string>
#include <vector>

#include "agent/clients/docker.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::docker {

struct SuspectLayer {
  std::string path;
  std::string removal_path;  // Docker deletes a layer with this name, and its data, at startup.
};

constexpr std::size_t kSuspectLayerProbeCount = kPullMarkerPaths.size() + kImageStores.size();
/// Reads each of kPullMarkerPaths, and then lists the layers in each of kImageStores.
std::vector<Effect> suspect_layer_probes();

/// Returns the layers that appeared after any interrupted pull started. `results` must begin with
/// the results of suspect_layer_probes().
Result<std::vector<SuspectLayer>> find_suspect_layers(std::span<const EffectResult> results);

/// Returns the change that renames the layer for removal. Docker must be stopped.
Change discard_layer(const SuspectLayer& layer);

}  // namespace skep::agent::docker
