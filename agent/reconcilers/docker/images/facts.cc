#include "agent/reconcilers/docker/images/facts.h"

#include <algorithm>
#include <iterator>

#include "agent/clients/docker.h"
#include "agent/clients/json.h"
#include "agent/effects/results.h"
#include "agent/reconcilers/shared/suspect_layers.h"
#include "common/strings.h"

namespace skep::agent::images {
namespace {

constexpr Duration kHashTimeout = 5min;

bool has_missing_layers(const EffectResult& inspected) {
  return http_error_contains(inspected, "layer does not exist");
}

/// Looks up an image in repositories.json. Returns an empty string unless it has a valid ID.
std::string find_image_id(const std::string& repositories, const std::string& name) {
  constexpr std::string_view kHash = "sha256:";
  constexpr std::size_t kDigits = 64;
  const auto digits_of = [&](const std::string& id) {
    const bool valid = id.starts_with(kHash) && id.size() == kHash.size() + kDigits &&
                       id.find_first_not_of("0123456789abcdef", kHash.size()) == std::string::npos;
    return valid ? id.substr(kHash.size()) : "";
  };
  const JsonDocument document(repositories);
  for (const auto& [repository, names] : document.root()["Repositories"].members()) {
    for (const auto& [reference, digest] : names.members()) {
      if (reference == name || reference == name + ":latest") return digits_of(digest.text());
    }
  }
  return digits_of(name);  // An image can also be named by its ID.
}

std::size_t probe_count(const Desired& desired) {
  return desired.images.size() + docker::kSuspectLayerProbeCount + 1;
}

Result<std::vector<std::string>> listed_names(const EffectResult& result) {
  ASSIGN_OR_RETURN(auto listing, as<DirectoryListing>(result));
  return listing.names.value_or(std::vector<std::string>{});
}

/// Parses only the results of probes().
Result<Facts> read_inventory(std::span<const EffectResult> results, const Desired& desired) {
  Facts facts;
  const auto layer_results = results.subspan(desired.images.size());
  ASSIGN_OR_RETURN(const auto reconciler_marker, file_text(layer_results[0]));
  ASSIGN_OR_RETURN(const auto task_marker, file_text(layer_results[1]));
  facts.pull_marker = desired.for_task ? task_marker : reconciler_marker;
  facts.has_task_marker = task_marker.has_value();
  const auto listings = layer_results.subspan(docker::kPullMarkerPaths.size());
  for (std::size_t at = 0; at < docker::kImageStores.size(); ++at) {
    ASSIGN_OR_RETURN(const auto layers, listed_names(listings[at]));
    for (const std::string& layer : layers) facts.layers += layer + "\n";
  }
  ASSIGN_OR_RETURN(facts.archives, listed_names(results[probe_count(desired) - 1]));
  for (std::size_t i = 0; i < desired.images.size(); ++i) {
    const auto body = http_body(results[i]);
    if (!body && !has_missing_layers(results[i])) return body.error();
    if (!body || !body->has_value()) facts.missing.push_back(desired.images[i]);
  }
  return facts;
}

/// Returns the archive that the next change would load, or null.
const protocol::ImageArchive* archive_to_load(const Facts& facts, const Desired& desired) {
  if (facts.missing.empty() || facts.pull_marker != facts.layers) return nullptr;
  const auto* archive = desired.sources.find_archive(facts.missing.front());
  return archive != nullptr && contains(facts.archives, archive->file_name()) ? archive : nullptr;
}

}  // namespace

std::vector<Effect> probes(const Desired& desired) {
  std::vector<Effect> effects;
  effects.reserve(probe_count(desired));
  for (const std::string& image : desired.images) {
    effects.emplace_back(CallDocker{.method = "GET", .path = "/images/" + image + "/json"});
  }
  std::ranges::move(docker::suspect_layer_probes(), std::back_inserter(effects));
  effects.emplace_back(ListDirectory{.path = protocol::kImageArchiveDirectory});
  return effects;
}

std::vector<Effect> follow_up_probes(std::span<const EffectResult> results,
                                     const Desired& desired) {
  std::vector<Effect> effects;
  const auto facts = read_inventory(results, desired);
  if (!facts) return effects;
  if (std::ranges::any_of(results, has_missing_layers)) {
    for (const std::string_view store : docker::kImageStores)
      effects.emplace_back(ReadFile{.path = std::string(store) + "/repositories.json"});
  }
  if (const auto* archive = archive_to_load(*facts, desired)) {
    effects.emplace_back(RunTool{.argv = {"sha256sum", archive->path()},
                                 .timeout = kHashTimeout,
                                 .idle_timeout = kHashTimeout});
  }
  return effects;
}

Result<Facts> read(std::span<const EffectResult> results, const Desired& desired) {
  ASSIGN_OR_RETURN(auto facts, read_inventory(results, desired));
  const auto repositories = results.subspan(probe_count(desired));
  for (std::size_t i = 0; i < desired.images.size(); ++i) {
    if (!has_missing_layers(results[i])) continue;
    for (std::size_t at = 0; at < docker::kImageStores.size(); ++at) {
      ASSIGN_OR_RETURN(const auto text, file_text(repositories[at]));
      const std::string id =
          text.has_value() ? find_image_id(*text, canonical_name(desired.images[i])) : "";
      if (id.empty()) continue;
      facts.broken_images.push_back(std::string(docker::kImageStores[at]) +
                                    "/imagedb/content/sha256/" + id);
    }
  }
  if (const auto* archive = archive_to_load(facts, desired)) {
    ASSIGN_OR_RETURN(const auto output, tool_output(results.back()));
    // Only a real digest may condemn the archive: there may be no coordinator to replace it.
    const auto fields = split_fields(output);
    if (fields.size() != 2 || fields[1] != archive->path())
      return Error{Code::Corrupt, "sha256sum printed no digest for " + archive->path()};
    facts.archive_sha256 = fields[0];
  }
  return facts;
}

bool lacks_archive(std::span<const EffectResult> results, const Desired& desired) {
  const auto names = listed_names(results[probe_count(desired) - 1]);
  return names && std::ranges::any_of(desired.sources.archives, [&](const auto& archive) {
           return !contains(*names, archive.file_name());
         });
}

std::string canonical_name(const std::string& image) {
  const std::size_t digest = image.find('@');
  if (digest != std::string::npos) return protocol::repository_of(image) + image.substr(digest);
  return protocol::repository_of(image) + ":" + docker::name_and_tag(image).second;
}

Result<std::vector<std::string>> read_list(const EffectResult& result) {
  ASSIGN_OR_RETURN(auto body, http_body(result));
  const JsonDocument document(body.value_or(""));
  if (!document.root().is_array())
    return Error{Code::Corrupt, "list images: the response is not a JSON array"};
  std::vector<std::string> names;
  for (const JsonView& image : document.root().elements()) {
    for (const char* kind : {"RepoTags", "RepoDigests"}) {
      for (const JsonView& name : image[kind].elements()) {
        if (name.is_text()) names.push_back(name.text());
      }
    }
  }
  return names;
}

}  // namespace skep::agent::images
