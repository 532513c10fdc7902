// Observes which of the required images Docker has, and which archives have been delivered.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "common/ids.h"
#include "common/result.h"
#include "protocol/spec/image_sources.h"

namespace skep::agent::images {

struct Desired {
  NodeId node;  // Used only in advice.
  std::vector<std::string> images;
  protocol::ImageSources sources{};
  bool for_task = false;  // The pull has the marker docker::kTaskPullMarkerPath.
};

struct Facts {
  std::vector<std::string> missing;  // In the order of the spec.
  /// The metadata files of images that lost layers in a power cut. While such a file exists, Docker
  /// neither pulls the image again nor starts containers from it.
  std::vector<std::string> broken_images;
  /// The layers that existed before a pull or load that has not been flushed to disk yet, as
  /// listed in the caller's own marker. Nullopt if there is no such pull.
  std::optional<std::string> pull_marker;
  bool has_task_marker = false;
  std::string layers;                 // The current layers, in the marker's format.
  std::vector<std::string> archives;  // The files in protocol::kImageArchiveDirectory.
  /// The SHA-256 of the first missing image's archive. It is computed only just before a load.
  std::string archive_sha256;
};

std::vector<Effect> probes(const Desired& desired);
/// Reads Docker's repository index if an image has missing layers, and hashes the archive that is
/// about to be loaded. `results` must begin with those of probes().
std::vector<Effect> follow_up_probes(std::span<const EffectResult> results, const Desired& desired);
/// Parses the results of both sets of probes. Fails if Docker or a file could not be read.
Result<Facts> read(std::span<const EffectResult> results, const Desired& desired);

/// Returns whether an archive has yet to be delivered. This does not depend on Docker.
bool lacks_archive(std::span<const EffectResult> results, const Desired& desired);

/// Returns the name as Docker lists it: with a tag or a digest, and without the default registry.
std::string canonical_name(const std::string& image);

/// Returns all tags and digests in GET /images/json. Fails with Code::Corrupt if it is malformed.
Result<std::vector<std::string>> read_list(const EffectResult& result);

}  // namespace skep::agent::images
