// Observes which of the required images Docker has.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "common/result.h"

namespace skep::agent::images {

struct Facts {
  std::vector<std::string> missing;  // In the order of the spec.
  /// The metadata files of images that lost layers in a power cut. While such a file exists, Docker
  /// neither pulls the image again nor starts containers from it.
  std::vector<std::string> broken_images;
  /// The layers that existed before a pull that has not been flushed to disk yet, as listed in
  /// docker::kPullMarkerPath. Nullopt if there is no such pull.
  std::optional<std::string> pull_marker;
  std::string layers;  // The current layers, in the marker's format.
};

std::vector<Effect> probes(const std::vector<std::string>& images);
/// Reads Docker's repository index if an image has missing layers.
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results);
/// Parses the results of both sets of probes. Fails if Docker or a file could not be read.
Result<Facts> read(std::span<const EffectResult> results, const std::vector<std::string>& images);

/// Returns the name as Docker lists it: with a tag, and without the default registry.
std::string canonical_name(const std::string& image);

/// Returns all tags and digests in GET /images/json. Fails with Code::Corrupt if it is malformed.
Result<std::vector<std::string>> read_list(const EffectResult& result);

}  // namespace skep::agent::images
