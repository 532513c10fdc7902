#include "agent/reconcilers/docker/network/decide.h"

#include <algorithm>

#include "agent/reconcilers/shared/overlay_waits.h"
#include "common/reasons/docker.h"

namespace skep::agent::network {
namespace {

Change remove_probe(const Desired& desired, std::string description) {
  return {.description = std::move(description),
          .effect = docker::remove_container(desired.probe_name)};
}

docker::ContainerSpec probe_container(const Desired& desired) {
  const std::string port = std::to_string(kProbePort);
  docker::ContainerSpec spec{
      .image = desired.network.probe_image,
      .command = {"sh", "-c",
                  "mkdir -p /tmp/www && echo " + desired.node +
                      " >/tmp/www/index.html && exec httpd -f -p " + port + " -h /tmp/www"},
      .network = desired.network.name,
      .address = desired.probe_address,
      .stop_signal = "SIGKILL",
      .user = kProbeUser};
  spec.labels[std::string(docker::kConfigLabel)] = docker::fingerprint(
      spec.image + spec.address + desired.network.name + desired.network.subnet);
  return spec;
}

std::optional<Change> handle_attach_failure(const Facts& facts) {
  const auto limit = attach_failure_limit(*facts.probe, facts.info);
  if (!limit) return std::nullopt;
  return handle_failed_start(facts.attachments, *facts.probe, kAttachmentsPath,
                             "restart Docker: attaching the probe container failed", *limit);
}

Result<Decision> ensure_probe(const Facts& facts, const Desired& desired) {
  const docker::ContainerSpec spec = probe_container(desired);
  // On a global network, it may be another machine's, or be renamed (../../classic/README.md).
  const auto is_probe = [&](const std::string& name) {
    return name.substr(0, name.find('@')) == desired.probe_name;
  };
  const bool attached = facts.network && std::ranges::any_of(facts.network->endpoints, is_probe);
  if (!facts.probe) {
    if (attached && !facts.network->global) {
      return Change{
          .description = "remove the probe container's stale network endpoint",
          .effect = docker::disconnect_endpoint(desired.network.name, desired.probe_name)};
    }
    return Change{.description = "create the probe container",
                  .effect = docker::create_container(desired.probe_name, spec)};
  }
  if (const std::string other =
          facts.probe->unexpected_address(desired.network.name, desired.probe_address);
      !other.empty()) {
    return remove_probe(desired, "remove the probe container: it has the wrong address " + other);
  }
  if (facts.probe->status == "paused") {
    return remove_probe(desired, "remove the probe container: it is paused");
  }
  if (facts.probe->running()) {
    // Docker also lists no endpoints if Consul loses its leader during the request.
    if (!attached && !facts.peer_reachable && facts.network && facts.network->global)
      return remove_probe(desired, "remove the probe container: Consul has lost its endpoint");
    if (facts.probe->config() == spec.labels.at(std::string(docker::kConfigLabel))) {
      return Satisfied{};
    }
    return remove_probe(desired, "remove the probe container to apply its new configuration");
  }
  if (docker::has_network_error(*facts.probe)) {
    if (auto change = handle_attach_failure(facts)) return *change;
    return remove_probe(desired,
                        "remove the probe container after a network error: " + facts.probe->error);
  }
  if (facts.probe->status != "created" && facts.probe->status != "exited") {
    return remove_probe(desired, "finish removing the probe container");
  }
  return Change{.description = "start the probe container",
                .effect = docker::start_container(desired.probe_name),
                .affects = protocol::reconciler::kForwarding};
}

/// Ignores the probe container and the endpoint that Docker itself has on each overlay.
bool has_other_endpoints(const docker::Network& network, const Desired& desired) {
  return std::ranges::any_of(network.endpoints, [&](const std::string& name) {
    return name != desired.probe_name && name != network.name + "-endpoint";
  });
}

/// A daemon that switches swarms quickly can lose overlay connectivity until it is restarted. It is
/// restarted only if nothing else uses the overlay, though that stops containers on other networks.
Wait await_peer(const Facts& facts, const Desired& desired) {
  std::string peers;
  for (const Target& target : desired.targets) {
    peers += (peers.empty() ? "" : ", ") + target.node + " " + target.address;
  }
  Wait wait{
      .reason = Reason::OverlayPeersUnreachable,
      .message = "waiting for a peer to respond over the overlay network (" + peers + ")",
      .explanation = {.cause = "The peers are not ready yet, or overlay traffic is being dropped.",
                      .fix = {"If this persists, allow UDP 4789 and 7946 between the hosts."}},
      .recheck_after = Duration(500)};
  for (const Target& target : desired.targets) wait.progress.push_back(target.address);
  if (!facts.network || facts.network->global || has_other_endpoints(*facts.network, desired))
    return wait;
  wait.on_timeout = {
      .timeout = kOverlayTimeout,
      .change = restart_docker("restart Docker: no peer is reachable over the overlay"),
      .exponential = true};
  return wait;
}

}  // namespace

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  if (desired.down) {
    // Leaving the swarm removes the network itself. A cluster store keeps it.
    if (facts.probe) return remove_probe(desired, "remove the probe container");
    return Satisfied{};
  }
  if (auto wait = await_swarm(facts.info)) return *std::move(wait);
  auto decision = ensure_network(facts, desired);
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  decision = ensure_probe(facts, desired);
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  if (desired.targets.empty() || facts.peer_reachable) return Satisfied{};
  return await_peer(facts, desired);
}

}  // namespace skep::agent::network
