// Asks each registry, through the host's Docker, for the images that a rebuild has to pull again.

#include "agent/effects/results.h"
#include "agent/inspect/checks.h"
#include "common/reasons/commands.h"
#include "common/reasons/docker.h"

namespace skep::agent::inspect {
namespace {

constexpr Duration kRegistryTimeout{30'000};

CheckResult check_pullable(const Host& host, const std::string& image) {
  CallDocker call{
      .method = "GET", .path = "/distribution/" + image + "/json", .timeout = kRegistryTimeout};
  for (const protocol::RegistryLogin& login : host.context.spec.image_sources.logins) {
    if (login.registry == protocol::registry_of(image)) call.registry_auth = login.auth;
  }
  const auto response = as<HttpResult>(host.execute(call));
  if (!response) {
    return CheckResult::warn(Check::Images, Reason::NotChecked,
                             "cannot tell whether " + image + " can be pulled again",
                             {.cause = "Docker did not respond.",
                              .evidence = {response.error().message},
                              .fix = {"Make sure that its registry is reachable and has it."}});
  }
  if (response->status == 200) return CheckResult::pass(Check::Images, "can pull " + image);
  return CheckResult::fail(
      Check::Images, Reason::ImagePullFailed, "cannot pull " + image,
      {.cause = "A rebuild erases all images, so the node has to pull this one again.",
       .evidence = {docker_error_message(response->body)},
       .fix = {"Make its registry reachable, correct the login under `registries`, or set another "
               "image in skep.yaml."}});
}

}  // namespace

CheckResults check_registries(const Host& host) {
  const protocol::NodeSpec& spec = host.context.spec;
  CheckResults results;
  for (const std::string& image : spec.engine.images) {
    if (!protocol::is_bundled_image(image) && spec.image_sources.find_archive(image) == nullptr)
      results.push_back(check_pullable(host, image));
  }
  return results;
}

}  // namespace skep::agent::inspect
