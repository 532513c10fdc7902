#include "agent/reconcilers/docker/images/facts.h"

#include <algorithm>
#include <iterator>

#include "agent/clients/docker.h"
#include "agent/clients/json.h"
#include "agent/effects/results.h"
#include "agent/reconcilers/shared/suspect_layers.h"

namespace skep::agent::images {
namespace {

bool has_missing_layers(const EffectResult& inspected) {
  return http_error_contains(inspected, "layer does not exist");
}

/// Looks up an image in repositories.json. Returns an empty string unless it has a valid ID.
std::string find_image_id(const std::string& repositories, const std::string& name) {
  constexpr std::string_view kHash = "sha256:";
  constexpr std::size_t kDigits = 64;
  const JsonDocument document(repositories);
  for (const auto& [repository, names] : document.root()["Repositories"].members()) {
    for (const auto& [reference, digest] : names.members()) {
      if (reference != name && reference != name + ":latest") continue;
      const std::string id = digest.text();
      const bool valid =
          id.starts_with(kHash) && id.size() == kHash.size() + kDigits &&
          id.find_first_not_of("0123456789abcdef", kHash.size()) == std::string::npos;
      if (valid) return id.substr(kHash.size());
    }
  }
  return "";
}

}  // namespace

std::vector<Effect> probes(const std::vector<std::string>& images) {
  std::vector<Effect> effects;
  effects.reserve(images.size() + docker::kSuspectLayerProbeCount);
  for (const std::string& image : images) {
    effects.emplace_back(CallDocker{.method = "GET", .path = "/images/" + image + "/json"});
  }
  std::ranges::move(docker::suspect_layer_probes(), std::back_inserter(effects));
  return effects;
}

std::vector<Effect> follow_up_probes(std::span<const EffectResult> results) {
  if (std::ranges::none_of(results, has_missing_layers)) return {};
  std::vector<Effect> effects;
  effects.reserve(docker::kImageStores.size());
  for (const std::string_view store : docker::kImageStores) {
    effects.emplace_back(ReadFile{.path = std::string(store) + "/repositories.json"});
  }
  return effects;
}

Result<Facts> read(std::span<const EffectResult> results, const std::vector<std::string>& images) {
  Facts facts;
  const auto layer_results = results.subspan(images.size());
  auto pull_marker = file_text(layer_results[0]);
  if (!pull_marker) return std::move(pull_marker).error();
  facts.pull_marker = std::move(*pull_marker);
  for (std::size_t at = 0; at < docker::kImageStores.size(); ++at) {
    auto layers = as<DirectoryListing>(layer_results[1 + at]);
    if (!layers) return std::move(layers).error();
    for (const std::string& layer : layers->names.value_or(std::vector<std::string>{})) {
      facts.layers += layer + "\n";
    }
  }
  const auto repositories = layer_results.subspan(docker::kSuspectLayerProbeCount);
  for (std::size_t i = 0; i < images.size(); ++i) {
    if (has_missing_layers(results[i])) {
      facts.missing.push_back(images[i]);
      for (std::size_t at = 0; at < docker::kImageStores.size(); ++at) {
        const auto text = file_text(repositories[at]);
        if (!text) return text.error();
        const std::string id =
            text->has_value() ? find_image_id(**text, canonical_name(images[i])) : "";
        if (!id.empty()) {
          facts.broken_images.push_back(std::string(docker::kImageStores[at]) +
                                        "/imagedb/content/sha256/" + id);
        }
      }
      continue;
    }
    auto body = http_body(results[i]);
    if (!body) return std::move(body).error();
    if (!body->has_value()) facts.missing.push_back(images[i]);
  }
  return facts;
}

std::string canonical_name(const std::string& image) {
  const auto [name, tag] = docker::name_and_tag(image);
  std::string reference = tag.empty() ? name : name + ":" + tag;
  for (const std::string prefix : {"docker.io/library/", "docker.io/"}) {
    if (reference.starts_with(prefix)) return reference.substr(prefix.size());
  }
  return reference;
}

Result<std::vector<std::string>> read_list(const EffectResult& result) {
  auto body = http_body(result);
  if (!body) return std::move(body).error();
  const JsonDocument document(body->value_or(""));
  if (!document.root().is_array())
    return Error{Code::Corrupt, "list images: the response is not a JSON array"};
  std::vector<std::string> names;
  for (const Json& image : document.root().elements()) {
    for (const char* kind : {"RepoTags", "RepoDigests"}) {
      for (const Json& name : image[kind].elements()) {
        if (name.is_text()) names.push_back(name.text());
      }
    }
  }
  return names;
}

}  // namespace skep::agent::images
