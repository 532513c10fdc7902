#include "agent/reconcilers/shared/suspect_layers.h"

#include <algorithm>

#include "agent/effects/answers.h"

namespace skep::agent::docker {

std::vector<Effect> look_for_unsure_layers() {
  std::vector<Effect> looks{ReadFile{.path = std::string(kPullingPath), .max = kPullingMax}};
  for (const std::string_view store : kStores) {
    looks.emplace_back(ListFolder{.path = std::string(store) + std::string(kLayers)});
  }
  return looks;
}

/// Layers that came after the pull began.  One that is being taken off has more to its name.
Result<std::vector<UnsureLayer>> unsure_layers(std::span<const Answer> seen) {
  auto pulling = text_of(seen[0]);
  if (!pulling) return std::move(pulling).error();
  std::vector<UnsureLayer> unsure;
  for (std::size_t at = 0; *pulling && at < kStores.size(); ++at) {
    auto layers = as<FolderListed>(seen[1 + at]);
    if (!layers) return std::move(layers).error();
    const std::vector<std::string> names = layers->names.value_or(std::vector<std::string>{});
    const std::string folder = std::string(kStores[at]) + std::string(kLayers);
    for (const std::string& layer : names) {
      const bool known = (*pulling)->find(layer + "\n") != std::string::npos;
      if (known || layer.find('-') != std::string::npos) continue;
      const auto before = std::ranges::count_if(
          names, [&layer](const std::string& one) { return one.starts_with(layer + "-"); });
      unsure.push_back(
          {.path = folder + "/" + layer,
           .aside = folder + "/" + layer + "-skep" + std::to_string(before) + "-removing"});
    }
  }
  return unsure;
}

Change take_off(const UnsureLayer& layer) {
  return {.words = "take off a layer whose pull had not ended",
          .effect = RunTool{.argv = {"mv", "-T", layer.path, layer.aside}}};
}

}  // namespace skep::agent::docker
