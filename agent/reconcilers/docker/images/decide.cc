#include "agent/reconcilers/docker/images/decide.h"

#include <utility>

#include "agent/clients/docker.h"
#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::images {
namespace {

constexpr Duration kPullIdleTimeout = 5min;
constexpr Duration kPullTimeout = 30min;
constexpr Duration kArchiveRecheckInterval = 500ms;

/// Returns a change that posts to `path` and follows Docker's stream of progress messages.
Change transfer(std::string description, std::string path, ReasonCode reason, const NodeId& node) {
  return {.description = std::move(description),
          .effect = CallDocker{.method = "POST",
                               .path = std::move(path),
                               .timeout = kPullTimeout,
                               .idle_timeout = kPullIdleTimeout},
          .failure_marker = "\"errorDetail\"",
          .failure_reason = reason,
          .failure_explanation = {.fix = {"If the disk is full, remove unused images: skep ssh " +
                                          node.value + " -- docker image prune --all"}}};
}

Change pull(const std::string& image, const Desired& desired) {
  const auto [name, tag] = docker::name_and_tag(image);
  std::string path = "/images/create?fromImage=" + docker::url_encode(name);
  if (!tag.empty()) path += "&tag=" + docker::url_encode(tag);
  Change change = transfer("pull " + image, path, Reason::ImagePullFailed, desired.node);
  const std::string registry = protocol::registry_of(image);
  Secret& auth = std::get<CallDocker>(change.effect).registry_auth;
  for (const protocol::RegistryLogin& login : desired.sources.logins) {
    if (login.registry == registry) auth = login.auth;
  }
  std::vector<std::string>& fix = change.failure_explanation.fix;
  fix.insert(fix.begin(),
             {"Check that the registry " + registry +
                  " is reachable and has the image, or set another image in skep.yaml.",
              std::string(auth.empty() ? "If it needs a login, add one"
                                       : "If it rejects the login, correct that") +
                  " under `registries` in skep.yaml, then run `skep up`."});
  return change;
}

Change load(const protocol::ImageArchive& archive, const Facts& facts, const NodeId& node) {
  if (facts.archive_sha256 != archive.sha256) {
    return {.description = "remove the corrupt archive of " + archive.image,
            .effect = RemoveFile{.path = archive.path()}};
  }
  Change change =
      transfer("load " + archive.image, "/images/load?quiet=0", Reason::ImageLoadFailed, node);
  std::get<CallDocker>(change.effect).body_file = archive.path();
  return change;
}

Wait await_delivery(const std::string& image) {
  return {.reason = Reason::AwaitingImage,
          .message = "waiting for the coordinator to deliver " + image,
          .explanation = {.cause = "The node has neither the image nor an intact archive of it.",
                          .fix = {"skep up  # copies the archive over SSH, as the service does"}},
          .recheck_after = kArchiveRecheckInterval};
}

Error no_archive(const std::string& image) {
  return {Code::Unavailable,
          "the coordinator has no archive of " + image,
          Reason::ImageArchiveMissing,
          {.cause = "Images named skep/... come with Skep, and are never pulled from Docker Hub.",
           .fix = {"skep check  # shows how to get the archive; then run `skep up`"}}};
}

}  // namespace

Change flush_layers(std::string_view marker) {
  return {.description = "flush the new layers to disk",
          .effect = RemoveFile{.path = std::string(marker), .sync_first = "/var/lib/docker"}};
}

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  if (!facts.broken_images.empty()) {
    return Change{.description = "remove an image with missing layers",
                  .effect = RemoveFile{.path = facts.broken_images.front()}};
  }
  const std::string_view marker =
      desired.for_task ? docker::kTaskPullMarkerPath : docker::kPullMarkerPath;
  if (facts.pull_marker && (facts.missing.empty() || facts.pull_marker != facts.layers))
    return flush_layers(marker);
  if (facts.missing.empty()) return Satisfied{};
  const std::string& image = facts.missing.front();
  const protocol::ImageArchive* archive = desired.sources.find_archive(image);
  if (archive == nullptr && protocol::is_bundled_image(image)) return no_archive(image);
  if (archive != nullptr && !contains(facts.archives, archive->file_name()))
    return await_delivery(image);
  if (!facts.pull_marker) {
    return Change{.description = "record the existing layers",
                  .effect = ReplaceFile{.path = std::string(marker), .text = facts.layers}};
  }
  return archive != nullptr ? load(*archive, facts, desired.node) : pull(image, desired);
}

}  // namespace skep::agent::images
