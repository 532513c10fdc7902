// Which of the wanted images the engine has.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "common/result.h"

namespace skep::agent::images {

struct Facts {
  std::vector<std::string> missing;  // of the wanted ones, in their order
  /// What the engine keeps of images whose layers a power cut took in the middle of a pull.  For as
  /// long as it is there the engine calls them pulled, and starts nothing from them (seen).
  std::vector<std::string> broken_images;
  std::optional<std::string> pull_marker;  // docker::kPullingPath
  std::string layers;                  // that the engine has now, as the mark names them
};

std::vector<Effect> probes(const std::vector<std::string>& images);
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results);
Result<Facts> read(std::span<const EffectResult> results, const std::vector<std::string>& images);

/// As the engine lists it: with a tag, and without the registry that it leaves out.
std::string canonical_name(const std::string& image);

/// Every name and digest that the engine lists.
Result<std::vector<std::string>> read_list(const EffectResult& result);

}  // namespace skep::agent::images
