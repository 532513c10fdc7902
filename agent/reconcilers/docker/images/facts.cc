#include "agent/reconcilers/docker/images/facts.h"

#include <algorithm>
#include <iterator>

#include "agent/clients/docker.h"
#include "agent/clients/json.h"
#include "agent/effects/answers.h"
#include "agent/reconcilers/shared/suspect_layers.h"

namespace skep::agent::images {
namespace {

bool is_hollow(const Answer& inspected) {
  return http_error_contains(inspected, "layer does not exist");
}

/// Of an image's name among the engine's; empty: not there.
std::string id_of(const std::string& repositories, const std::string& name) {
  constexpr std::string_view kHash = "sha256:";
  constexpr std::size_t kDigits = 64;
  const JsonDocument document(repositories);
  for (const auto& [repository, names] : document.root()["Repositories"].members()) {
    for (const auto& [shown, digest] : names.members()) {
      if (shown != name && shown != name + ":latest") continue;
      const std::string id = digest.text();
      const bool whole =
          id.starts_with(kHash) && id.size() == kHash.size() + kDigits &&
          id.find_first_not_of("0123456789abcdef", kHash.size()) == std::string::npos;
      if (whole) return id.substr(kHash.size());
    }
  }
  return "";
}

}  // namespace

std::vector<Effect> looks(const std::vector<std::string>& images) {
  std::vector<Effect> looks;
  looks.reserve(images.size() + docker::kUnsureLooks);
  for (const std::string& image : images) {
    looks.emplace_back(CallDocker{.method = "GET", .path = "/images/" + image + "/json"});
  }
  std::ranges::move(docker::look_for_unsure_layers(), std::back_inserter(looks));
  return looks;
}

std::vector<Effect> further_looks(std::span<const Answer> seen) {
  if (std::ranges::none_of(seen, is_hollow)) return {};
  std::vector<Effect> looks;
  looks.reserve(docker::kStores.size());
  for (const std::string_view store : docker::kStores) {
    looks.emplace_back(ReadFile{.path = std::string(store) + "/repositories.json"});
  }
  return looks;
}

Result<Facts> read(std::span<const Answer> seen, const std::vector<std::string>& images) {
  Facts facts;
  const auto own = seen.subspan(images.size());
  auto pulling = text_of(own[0]);
  if (!pulling) return std::move(pulling).error();
  facts.pulling = std::move(*pulling);
  for (std::size_t at = 0; at < docker::kStores.size(); ++at) {
    auto layers = as<FolderListed>(own[1 + at]);
    if (!layers) return std::move(layers).error();
    for (const std::string& layer : layers->names.value_or(std::vector<std::string>{})) {
      facts.layers += layer + "\n";
    }
  }
  const auto repositories = own.subspan(docker::kUnsureLooks);
  for (std::size_t i = 0; i < images.size(); ++i) {
    if (is_hollow(seen[i])) {
      facts.missing.push_back(images[i]);
      for (std::size_t at = 0; at < docker::kStores.size(); ++at) {
        const auto text = text_of(repositories[at]);
        if (!text) return text.error();
        const std::string id = text->has_value() ? id_of(**text, listed(images[i])) : "";
        if (!id.empty()) {
          facts.hollow.push_back(std::string(docker::kStores[at]) + "/imagedb/content/sha256/" +
                                 id);
        }
      }
      continue;
    }
    auto body = body_of(seen[i]);
    if (!body) return std::move(body).error();
    if (!body->has_value()) facts.missing.push_back(images[i]);
  }
  return facts;
}

std::string listed(const std::string& image) {
  const auto [name, tag] = docker::name_and_tag(image);
  std::string shown = tag.empty() ? name : name + ":" + tag;
  for (const std::string prefix : {"docker.io/library/", "docker.io/"}) {
    if (shown.starts_with(prefix)) return shown.substr(prefix.size());
  }
  return shown;
}

Result<std::vector<std::string>> read_list(const Answer& answer) {
  auto body = body_of(answer);
  if (!body) return std::move(body).error();
  const JsonDocument document(body->value_or(""));
  if (!document.root().is_array()) return Error{Code::Corrupt, "images: not a list"};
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
