// What Docker needs to start the member's container and to publish its port.

#include "agent/clients/docker.h"

#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "common/strings.h"
#include "protocol/reconciler_names.h"

namespace skep::agent::preconditions {
namespace {

std::string restore_command(const Node& node, const std::string& image) {
  if (const auto* archive = node.spec.image_sources.find_archive(image))
    return node.ssh("docker load --input " + archive->path());
  return protocol::is_bundled_image(image) ? "skep up" : node.ssh("docker pull " + image);
}

}  // namespace

Probes probe_images(const Node& node) {
  Probes probes;
  for (const std::string& image : node.spec.engine.images)
    probes.emplace_back(CallDocker{"GET", "/images/" + image + "/json", "", kProbeTimeout});
  return probes;
}

/// `docker rmi --force` removes the name of an image even while a container uses it.
Finding check_images(const Node& node, Results results) {
  for (std::size_t i = 0; i < results.size(); ++i) {
    ASSIGN_OR_RETURN(const auto body, http_body(results[i]));
    if (body.has_value()) continue;
    const std::string& image = node.spec.engine.images[i];
    return Problem{.message = "the image " + image + " is missing",
                   .explanation = {.cause = "It was removed or untagged, so its container cannot "
                                            "be created again.",
                                   .fix = {restore_command(node, image)}},
                   .reconciler = protocol::reconciler::kImages};
  }
  return std::nullopt;
}

Probes probe_bridge(const Node& /*node*/) {
  return {docker::inspect_network("docker_gwbridge"),
          ReadFile{.path = "/sys/class/net/docker_gwbridge/flags"}};
}

/// The published port of a container on an overlay network passes through this bridge.
Finding check_bridge(const Node& node, Results results) {
  constexpr unsigned kInterfaceUp = 0x1;
  ASSIGN_OR_RETURN(const auto network, http_body(results[0]));
  if (!network.has_value()) return std::nullopt;  // Docker creates it on demand.
  ASSIGN_OR_RETURN(const auto text, file_text(results[1]));
  const Explanation explanation{
      .cause = "The host's network was reconfigured. Clients reach MariaDB through this bridge."};
  if (!text)
    return fixed_by_docker_restart(node, "the interface docker_gwbridge is gone", explanation);
  const auto flags = parse_integer<unsigned>(text_between(*text, "0x", "\n"), 16);
  if (!flags || (*flags & kInterfaceUp) != 0) return std::nullopt;
  return fixed_by_command(node, "the interface docker_gwbridge is down", explanation,
                          {"ip", "link", "set", "docker_gwbridge", "up"});
}

}  // namespace skep::agent::preconditions
