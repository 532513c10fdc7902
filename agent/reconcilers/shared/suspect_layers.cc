#include "agent/reconcilers/shared/suspect_layers.h"

#include <algorithm>
#include <utility>

#include "agent/effects/results.h"

namespace skep::agent::docker {

std::vector<Effect> suspect_layer_probes() {
  std::vector<Effect> probes;
  probes.reserve(kSuspectLayerProbeCount);
  for (const std::string_view marker : kPullMarkerPaths)
    probes.emplace_back(ReadFile{.path = std::string(marker), .max_size = kMaxPullMarkerSize});
  for (const std::string_view store : kImageStores) {
    probes.emplace_back(ListDirectory{.path = std::string(store) + std::string(kLayers)});
  }
  return probes;
}

/// A layer whose name contains '-' has already been renamed for removal.
Result<std::vector<SuspectLayer>> find_suspect_layers(std::span<const EffectResult> results) {
  std::vector<std::string> markers;
  for (const EffectResult& result : results.first(kPullMarkerPaths.size())) {
    ASSIGN_OR_RETURN(auto marker, file_text(result));
    if (marker) markers.push_back(*std::move(marker));
  }
  std::vector<SuspectLayer> suspect;
  for (std::size_t at = 0; !markers.empty() && at < kImageStores.size(); ++at) {
    ASSIGN_OR_RETURN(auto layers, as<DirectoryListing>(results[kPullMarkerPaths.size() + at]));
    const std::vector<std::string> names = layers.names.value_or(std::vector<std::string>{});
    const std::string directory = std::string(kImageStores[at]) + std::string(kLayers);
    for (const std::string& layer : names) {
      const bool known = std::ranges::all_of(markers, [&layer](const std::string& marker) {
        return marker.find(layer + "\n") != std::string::npos;
      });
      if (known || layer.find('-') != std::string::npos) continue;
      const auto before = std::ranges::count_if(
          names, [&layer](const std::string& entry) { return entry.starts_with(layer + "-"); });
      suspect.push_back({.path = directory + "/" + layer,
                         .removal_path = directory + "/" + layer + "-skep" +
                                         std::to_string(before) + "-removing"});
    }
  }
  return suspect;
}

Change discard_layer(const SuspectLayer& layer) {
  return {.description = "discard an image layer from an interrupted pull",
          .effect = RunTool{.argv = {"mv", "-T", layer.path, layer.removal_path}}};
}

}  // namespace skep::agent::docker
