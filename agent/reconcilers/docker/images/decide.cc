#include "agent/reconcilers/docker/images/decide.h"

#include "agent/clients/docker.h"

namespace skep::agent::images {
namespace {

constexpr Duration kPullIdleTimeout = 5min;
constexpr Duration kPullTimeout = 30min;

/// Returns "10.77.0.1:5000" for "10.77.0.1:5000/skep/mariadb:10.11".
std::string registry_host(const std::string& image) {
  const std::string first = image.substr(0, image.find('/'));
  const bool is_host = first != image && first.find_first_of(".:") != std::string::npos;
  return is_host ? first : "docker.io";
}

Change pull(const std::string& image, const NodeId& node) {
  const auto [name, tag] = docker::name_and_tag(image);
  std::string path = "/images/create?fromImage=" + docker::url_encode(name);
  if (!tag.empty()) path += "&tag=" + docker::url_encode(tag);
  Change change{
      .description = "pull " + image,
      .effect = CallDocker{.method = "POST",
                           .path = path,
                           .body = "",
                           .timeout = kPullTimeout,
                           .idle_timeout = kPullIdleTimeout},
      .failure_marker = "\"errorDetail\"",
      .failure_reason = Reason::ImagePullFailed,
      .failure_explanation = {
          .fix = {"Check that the registry " + registry_host(image) +
                      " is reachable and has the image, or set another image in skep.yaml.",
                  "If the disk is full, remove unused images: skep ssh " + node.value +
                      " -- docker image prune --all"}}};
  if (name.ends_with("skep/mariadb") && !tag.empty()) {
    change.failure_explanation.fix.push_back("packaging/images/build --mariadb " + tag +
                                             "  # if the image has not been built yet");
  }
  return change;
}

}  // namespace

Result<Decision> decide(const Facts& facts, const NodeId& node) {
  if (!facts.broken_images.empty()) {
    return Change{.description = "remove an image with missing layers",
                  .effect = RemoveFile{.path = facts.broken_images.front()}};
  }
  if (facts.pull_marker && (facts.missing.empty() || facts.pull_marker != facts.layers)) {
    return Change{.description = "flush the pulled layers to disk",
                  .effect = RemoveFile{.path = std::string(docker::kPullMarkerPath),
                                       .sync_first = "/var/lib/docker"}};
  }
  if (facts.missing.empty()) return Satisfied{};
  if (facts.pull_marker) return pull(facts.missing.front(), node);
  return Change{
      .description = "record the existing layers before a pull",
      .effect = ReplaceFile{.path = std::string(docker::kPullMarkerPath), .text = facts.layers}};
}

}  // namespace skep::agent::images
