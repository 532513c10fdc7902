#include "agent/reconcilers/docker/images/decide.h"

#include "agent/clients/docker.h"

namespace skep::agent::images {
namespace {

// No progress for 5 minutes ends a pull, half an hour in any case.
constexpr Duration kPullSilence = 5min;
constexpr Duration kPullDeadline = 30min;

/// "10.77.0.1:5000/skep/mariadb:10.11" comes from 10.77.0.1:5000.
std::string registry_of(const std::string& image) {
  const std::string first = image.substr(0, image.find('/'));
  const bool is_host = first != image && first.find_first_of(".:") != std::string::npos;
  return is_host ? first : "docker.io";
}

Change pull(const std::string& image, const NodeId& node) {
  const auto [name, tag] = docker::name_and_tag(image);
  std::string path = "/images/create?fromImage=" + docker::escaped(name);
  if (!tag.empty()) path += "&tag=" + docker::escaped(tag);
  return {.words = "pull " + image,
          .effect = CallDocker{.method = "POST",
                               .path = path,
                               .body = "",
                               .deadline = kPullDeadline,
                               .silence = kPullSilence},
          .failed_if = "\"errorDetail\"",
          .failure_reason = Reason::ImagePullFailed,
          .failure_explanation = {
              .fix = {"see that the registry " + registry_of(image) +
                          " is on and has it, or name another image in skep.yaml",
                      "where no space is left, take off what nothing uses:  skep ssh " +
                          node.value + " -- docker image prune --all"}}};
}

}  // namespace

Result<Decision> decide(const Facts& facts, const NodeId& node) {
  if (!facts.hollow.empty()) {
    return Change{.words = "take off an image that a power cut left without its layers",
                  .effect = RemoveFile{.path = facts.hollow.front()}};
  }
  if (facts.pulling && (facts.missing.empty() || facts.pulling != facts.layers)) {
    return Change{.words = "write what was pulled to the disk",
                  .effect = RemoveFile{.path = std::string(docker::kPullingPath),
                                       .once_flushed = "/var/lib/docker"}};
  }
  if (facts.missing.empty()) return Satisfied{};
  if (facts.pulling) return pull(facts.missing.front(), node);
  return Change{
      .words = "note that an image is being pulled",
      .effect = ReplaceFile{.path = std::string(docker::kPullingPath), .text = facts.layers}};
}

}  // namespace skep::agent::images
