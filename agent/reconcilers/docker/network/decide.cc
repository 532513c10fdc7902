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
  return {.description = std::move(description), .effect = docker::remove_container(std::string(kProbe))};
}

/// The last quarter, above members and probes, where the subnet has one: what the engine draws by
/// itself, for containers of others too, is no member's address then.
std::optional<std::string> dynamic_range(std::string_view subnet) {
  const auto parsed = parse_cidr(subnet);
  if (!parsed || parsed->prefix > 24) return std::nullopt;
  const auto offset = static_cast<std::uint32_t>(parsed->size() / 4 * 3);
  return to_string(Subnet{.address = parsed->first() + offset, .prefix = parsed->prefix + 2});
}

Change create_network(const Desired& desired) {
  nlohmann::json subnet{{"Subnet", desired.network.subnet}};
  if (const auto range = dynamic_range(desired.network.subnet)) subnet["IPRange"] = *range;
  const nlohmann::json body{{"Name", desired.network.name},
                            {"Driver", "overlay"},
                            {"Attachable", true},
                            {"CheckDuplicate", true},
                            {"IPAM", {{"Config", nlohmann::json::array({subnet})}}}};
  return {
      .description = "create the overlay network " + desired.network.name + ", " + desired.network.subnet,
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
      .stop_signal = "SIGKILL"};
  spec.labels[std::string(docker::kConfigLabel)] =
      docker::fingerprint(spec.image + spec.address + desired.network.name + desired.network.subnet);
  return spec;
}

/// The engine makes these itself, and does not give them up.
bool is_builtin(const std::string& network) {
  return network == "bridge" || network == "docker_gwbridge" || network == "ingress";
}

/// The engine keeps one that a container still uses.
std::string removal_advice(const std::string& network, const Desired& desired) {
  return "if nothing needs that one:  skep ssh " + desired.node + " -- docker network rm " + network;
}

Result<void> check_network(const docker::Network& network, const Desired& desired) {
  const bool ours =
      network.driver == "overlay" && network.attachable && network.subnet == desired.network.subnet;
  if (ours) return {};
  return refusal(Reason::NetworkNameConflict,
                 "there is a network " + network.name + " already: " + network.driver + ", " +
                     network.subnet + (network.attachable ? "" : ", not attachable") +
                     "; wanted: overlay, " + desired.network.subnet,
                 // Prefer the id, because two networks may have the same name.
                 {.fix = {removal_advice(network.id.empty() ? network.name : network.id, desired)}});
}

Result<Decision> ensure_network(const Facts& facts, const Desired& desired) {
  if (facts.network) {
    // A manager lists the name a moment before it knows the rest.
    if (facts.network->driver.empty() || facts.network->subnet.empty()) {
      return Wait{.reason = Reason::AwaitingOverlayNetwork,
                  .message = "the engine's account of the overlay network " + desired.network.name,
                  .recheck_after = Duration(500)};
    }
    if (auto ours = check_network(*facts.network, desired); !ours) return std::move(ours).error();
    return Satisfied{};
  }
  for (const docker::Network& other : facts.all) {
    if (!overlap(other.subnet, desired.network.subnet)) continue;
    const std::string renumber = "after a `skep down`, write another network.subnet in skep.yaml";
    Explanation explanation{.fix = {renumber}};
    if (!is_builtin(other.name)) explanation.fix = {removal_advice(other.name, desired), "or, " + renumber};
    return refusal(Reason::SubnetOverlap,
                   "network " + other.name + " has " + other.subnet +
                       ", which shares addresses with " + desired.network.subnet,
                   std::move(explanation));
  }
  if (desired.network.create) return create_network(desired);
  // A worker's engine lists it once something there is attached to it.
  if (!facts.info.swarm_manager) return Satisfied{};
  return Wait{
      .reason = Reason::AwaitingOverlayNetwork,
      .message = "the overlay network " + desired.network.name + ", created once by another node"};
}

std::optional<Change> handle_attach_failure(const Facts& facts) {
  const auto limit = attach_failure_limit(*facts.probe, facts.info);
  if (!limit) return std::nullopt;
  return handle_failed_start(facts.attachments, *facts.probe, kAttachmentsPath,
                       "restart the engine, which attached nothing", *limit);
}

Result<Decision> ensure_probe(const Facts& facts, const Desired& desired) {
  const docker::ContainerSpec spec = probe_container(desired);
  if (!facts.probe) {
    const auto attached = facts.network ? facts.network->endpoints : std::vector<std::string>{};
    if (std::find(attached.begin(), attached.end(), kProbe) != attached.end()) {
      return Change{.description = "take off the endpoint that a former probe left",
                    .effect = docker::disconnect_endpoint(desired.network.name, std::string(kProbe))};
    }
    return Change{.description = "make the probe's container",
                  .effect = docker::create_container(std::string(kProbe), spec)};
  }
  if (const std::string other =
          facts.probe->unexpected_address(desired.network.name, desired.probe_address);
      !other.empty()) {
    return remove_probe("remove the probe, to which the engine gave " + other);
  }
  if (facts.probe->status == "paused") {
    return remove_probe("remove the probe, which somebody froze: it asks nobody");
  }
  if (facts.probe->running()) {
    if (facts.probe->config() == spec.labels.at(std::string(docker::kConfigLabel))) {
      return Satisfied{};
    }
    return remove_probe("remove the probe: it should be made otherwise");
  }
  if (docker::has_network_error(*facts.probe)) {
    if (auto change = handle_attach_failure(facts)) return *change;
    return remove_probe("remove the probe, which lost its network: " + facts.probe->error);
  }
  if (facts.probe->status != "created" && facts.probe->status != "exited") {
    return remove_probe("remove what is left of the probe");
  }
  return Change{.description = "start the probe", .effect = docker::start_container(std::string(kProbe))};
}

/// The engine has an endpoint of its own on each overlay.
bool has_other_endpoints(const docker::Network& network) {
  return std::ranges::any_of(network.endpoints, [&](const std::string& name) {
    return name != kProbe && name != network.name + "-endpoint";
  });
}

/// An engine that left one swarm and entered another at once was seen to stay deaf on the overlay,
/// while its peers heard one another.  A restart is the one thing to try, and only where it ends
/// no member, nor anything else on the overlay.  Containers on other networks end with it.
Wait await_peer(const Facts& facts, const Desired& desired) {
  std::string peers;
  for (const Target& target : desired.targets) {
    peers += (peers.empty() ? "" : ", ") + target.node + " " + target.address;
  }
  Wait wait{
      .reason = Reason::OverlayPeersUnreachable,
      .message = "a peer's answer across the overlay: " + peers + " are silent yet",
      .explanation = {.cause =
                          "their probes have not begun yet, or the overlay's packets are lost.",
                      .fix = {"where that lasts: let UDP 4789 and 7946 through between the hosts"}},
      .recheck_after = Duration(500)};
  for (const Target& target : desired.targets) wait.progress.push_back(target.address);
  if (!facts.network || has_other_endpoints(*facts.network)) return wait;
  wait.on_timeout = {.timeout = kOverlayTimeout,
                  .change = restart_docker("restart the engine, which hears nobody on the overlay"),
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
    // The network itself goes with the swarm.
    if (facts.probe) return remove_probe("remove the probe");
    return Satisfied{};
  }
  if (facts.info.swarm_state != "active") {
    return Wait{.reason = Reason::SwarmNotActive,
                .message = "the swarm: this node is " + facts.info.swarm_state + " in it"};
  }
  auto decision = ensure_network(facts, desired);
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  decision = ensure_probe(facts, desired);
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  if (desired.targets.empty() || facts.peer_reachable) return Satisfied{};
  return await_peer(facts, desired);
}

}  // namespace skep::agent::network
