#include "agent/reconcilers/docker/network/decide.h"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>

#include "common/ipv4.h"

namespace skep::agent::network {
namespace {

constexpr std::uint32_t kProbeOffset = 100;
constexpr Duration kCreateTimeout{30'000};

Change remove_probe(std::string description) {
  return {.description = std::move(description),
          .effect = docker::remove_container(std::string(kProbe))};
}

/// Returns the range from which Docker may assign addresses: the subnet's last quarter, above the
/// fixed addresses of members and probes. Returns nullopt for a subnet smaller than /24.
std::optional<std::string> dynamic_range(std::string_view subnet) {
  const auto parsed = parse_cidr(subnet);
  if (!parsed || parsed->prefix > 24) return std::nullopt;
  const auto offset = static_cast<std::uint32_t>(parsed->size() / 4 * 3);
  return to_string(Subnet{.address = parsed->first() + offset, .prefix = parsed->prefix + 2});
}

Change create_network(const Desired& desired) {
  nlohmann::json subnet{{"Subnet", desired.network.subnet}};
  if (const auto range = dynamic_range(desired.network.subnet)) subnet["IPRange"] = *range;
  const std::string mtu = std::to_string(desired.network.mtu);
  const nlohmann::json body{{"Name", desired.network.name},
                            {"Driver", "overlay"},
                            {"Attachable", true},
                            {"CheckDuplicate", true},
                            {"Options", {{"com.docker.network.driver.mtu", mtu}}},
                            {"IPAM", {{"Config", nlohmann::json::array({subnet})}}}};
  return {.description = "create the overlay network " + desired.network.name + " with subnet " +
                         desired.network.subnet,
          .effect = CallDocker{.method = "POST",
                               .path = "/networks/create",
                               .body = body.dump(),
                               .timeout = kCreateTimeout}};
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

/// Docker creates these networks itself, so removing them is not an option.
bool is_builtin(const std::string& network) {
  return network == "bridge" || network == "docker_gwbridge" || network == "ingress";
}

/// The command is safe to suggest: Docker refuses to remove a network that is in use.
std::string removal_advice(const std::string& network, const Desired& desired) {
  return "If that network is not needed, remove it: skep ssh " + desired.node +
         " -- docker network rm " + network;
}

Result<void> check_network(const docker::Network& network, const Desired& desired) {
  const bool ours =
      network.driver == "overlay" && network.attachable && network.subnet == desired.network.subnet;
  if (ours) return {};
  return refusal(
      Reason::NetworkNameConflict,
      "Docker network " + network.name + " already exists (" + network.driver + ", " +
          network.subnet + (network.attachable ? "" : ", not attachable") +
          "), but Skep needs an attachable overlay with subnet " + desired.network.subnet,
      // Prefer the id, because two networks may have the same name.
      {.fix = {removal_advice(network.id.empty() ? network.name : network.id, desired)}});
}

Result<Decision> ensure_network(const Facts& facts, const Desired& desired) {
  if (facts.network) {
    // A manager briefly lists a new network without its details.
    if (facts.network->driver.empty() || facts.network->subnet.empty()) {
      return Wait{.reason = Reason::AwaitingOverlayNetwork,
                  .message = "waiting for Docker to finish creating the overlay network " +
                             desired.network.name,
                  .recheck_after = Duration(500)};
    }
    if (auto ours = check_network(*facts.network, desired); !ours) return std::move(ours).error();
    return Satisfied{};
  }
  for (const docker::Network& other : facts.all) {
    if (!overlap(other.subnet, desired.network.subnet)) continue;
    const std::string renumber =
        "To use another subnet, run `skep down` and change network.subnet in skep.yaml.";
    Explanation explanation{.fix = {renumber}};
    if (!is_builtin(other.name)) explanation.fix = {removal_advice(other.name, desired), renumber};
    return refusal(Reason::SubnetOverlap,
                   "Docker network " + other.name + " uses " + other.subnet +
                       ", which overlaps the overlay subnet " + desired.network.subnet,
                   std::move(explanation));
  }
  if (desired.network.create) return create_network(desired);
  // A worker lists the network only after a container has attached to it.
  if (!facts.info.swarm_manager) return Satisfied{};
  return Wait{
      .reason = Reason::AwaitingOverlayNetwork,
      .message = "waiting for another node to create the overlay network " + desired.network.name};
}

std::optional<Change> handle_attach_failure(const Facts& facts) {
  const auto limit = attach_failure_limit(*facts.probe, facts.info);
  if (!limit) return std::nullopt;
  return handle_failed_start(facts.attachments, *facts.probe, kAttachmentsPath,
                             "restart Docker: attaching the probe container failed", *limit);
}

Result<Decision> ensure_probe(const Facts& facts, const Desired& desired) {
  const docker::ContainerSpec spec = probe_container(desired);
  if (!facts.probe) {
    const auto attached = facts.network ? facts.network->endpoints : std::vector<std::string>{};
    if (std::find(attached.begin(), attached.end(), kProbe) != attached.end()) {
      return Change{
          .description = "remove the probe container's stale network endpoint",
          .effect = docker::disconnect_endpoint(desired.network.name, std::string(kProbe))};
    }
    return Change{.description = "create the probe container",
                  .effect = docker::create_container(std::string(kProbe), spec)};
  }
  if (const std::string other =
          facts.probe->unexpected_address(desired.network.name, desired.probe_address);
      !other.empty()) {
    return remove_probe("remove the probe container: it has the wrong address " + other);
  }
  if (facts.probe->status == "paused") {
    return remove_probe("remove the probe container: it is paused");
  }
  if (facts.probe->running()) {
    if (facts.probe->config() == spec.labels.at(std::string(docker::kConfigLabel))) {
      return Satisfied{};
    }
    return remove_probe("remove the probe container to apply its new configuration");
  }
  if (docker::has_network_error(*facts.probe)) {
    if (auto change = handle_attach_failure(facts)) return *change;
    return remove_probe("remove the probe container after a network error: " + facts.probe->error);
  }
  if (facts.probe->status != "created" && facts.probe->status != "exited") {
    return remove_probe("finish removing the probe container");
  }
  return Change{.description = "start the probe container",
                .effect = docker::start_container(std::string(kProbe))};
}

/// Ignores the probe container and the endpoint that Docker itself has on each overlay.
bool has_other_endpoints(const docker::Network& network) {
  return std::ranges::any_of(network.endpoints, [&](const std::string& name) {
    return name != kProbe && name != network.name + "-endpoint";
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
  if (!facts.network || has_other_endpoints(*facts.network)) return wait;
  wait.on_timeout = {
      .timeout = kOverlayTimeout,
      .change = restart_docker("restart Docker: no peer is reachable over the overlay"),
      .exponential = true};
  return wait;
}

}  // namespace

std::string probe_address(const std::string& overlay_address) {
  const auto address = parse_ipv4(overlay_address);
  return address ? format_ipv4(*address + kProbeOffset) : "";
}

bool overlap(const std::string& first, const std::string& second) {
  const auto a = parse_cidr(first);
  const auto b = parse_cidr(second);
  return a && b && a->overlaps(*b);
}

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  if (desired.down) {
    // Leaving the swarm removes the network itself.
    if (facts.probe) return remove_probe("remove the probe container");
    return Satisfied{};
  }
  if (facts.info.swarm_state != "active") {
    return Wait{
        .reason = Reason::SwarmNotActive,
        .message = "waiting for swarm to become active (it is " + facts.info.swarm_state + ")"};
  }
  auto decision = ensure_network(facts, desired);
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  decision = ensure_probe(facts, desired);
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  if (desired.targets.empty() || facts.peer_reachable) return Satisfied{};
  return await_peer(facts, desired);
}

}  // namespace skep::agent::network
