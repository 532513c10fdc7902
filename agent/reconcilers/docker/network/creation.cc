// Decides whether the overlay network itself must be created.

#include <cstdint>
#include <nlohmann/json.hpp>

#include "agent/reconcilers/docker/network/decide.h"
#include "agent/reconcilers/shared/overlay_waits.h"
#include "common/ipv4.h"
#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::network {
namespace {

constexpr Duration kCreateTimeout{30'000};

std::string network_fingerprint(const protocol::NetworkSpec& network) {
  return docker::fingerprint(network.subnet + " " + std::to_string(network.mtu));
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
  const nlohmann::json labels{{docker::kConfigLabel, network_fingerprint(desired.network)}};
  const nlohmann::json body{{"Name", desired.network.name},
                            {"Driver", "overlay"},
                            {"Attachable", true},
                            {"CheckDuplicate", true},
                            {"Labels", labels},
                            {"Options", {{"com.docker.network.driver.mtu", mtu}}},
                            {"IPAM", {{"Config", nlohmann::json::array({subnet})}}}};
  return {.description = "create the overlay network " + desired.network.name + " with subnet " +
                         desired.network.subnet,
          .effect = CallDocker{.method = "POST",
                               .path = "/networks/create",
                               .body = body.dump(),
                               .timeout = kCreateTimeout},
          // A crash during the creation can leave the subnet reserved in a cluster store.
          .failure_explanation = {.fix = {"If this persists, run `skep rebuild`."}}};
}

/// Each node removes its own stale endpoints before it gets to this reconciler.
Decision remove_outdated(const docker::Network& network, const Desired& desired) {
  if (!network.endpoints.empty()) {
    return Wait{.reason = Reason::AwaitingOverlayNetwork,
                .message = "waiting for these containers to leave the previous overlay network: " +
                           join(network.endpoints, ", "),
                .explanation = {.cause = "Its subnet or MTU has changed, so it must be recreated.",
                                .fix = {"Stop them, or run `skep rebuild`."}}};
  }
  return Change{.description = "remove the previous overlay network: its subnet or MTU has changed",
                .effect = cluster_store::reset_endpoint_count(desired.store_token, network.id),
                .followed_by = {CallDocker{.method = "DELETE", .path = "/networks/" + network.id}}};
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

}  // namespace

bool overlap(const std::string& first, const std::string& second) {
  const auto a = parse_cidr(first);
  const auto b = parse_cidr(second);
  return a && b && a->overlaps(*b);
}

bool is_outdated(const Facts& facts, const Desired& desired) {
  const auto& network = facts.network;
  return desired.network.create && !facts.probe && network && network->global &&
         !network->config.empty() && network->config != network_fingerprint(desired.network);
}

Result<Decision> ensure_network(const Facts& facts, const Desired& desired) {
  if (is_outdated(facts, desired)) return remove_outdated(*facts.network, desired);
  if (facts.network) {
    // A manager briefly lists a new network without its details.
    if (facts.network->driver.empty() || facts.network->subnet.empty()) {
      return Wait{.reason = Reason::AwaitingOverlayNetwork,
                  .message = "waiting for Docker to finish creating the overlay network " +
                             desired.network.name,
                  .recheck_after = Duration(500)};
    }
    RETURN_IF_ERROR(check_network(*facts.network, desired));
    return Satisfied{};
  }
  for (const docker::Network& other : facts.all) {
    // The overlay itself can appear between the two requests, as when Consul has a new leader.
    if (other.name == desired.network.name) continue;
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
  if (facts.store && !*facts.store) {
    Wait wait = await_cluster_store(facts.store->error());
    wait.harmless = facts.probe && facts.probe->running();
    return wait;
  }
  if (desired.network.create && (!facts.store || facts.is_absent_from_store()))
    return create_network(desired);
  // A worker lists the network only after a container has attached to it.
  if (!facts.store && !facts.info.swarm_manager) return Satisfied{};
  return Wait{
      .reason = Reason::AwaitingOverlayNetwork,
      .message = "waiting for another node to create the overlay network " + desired.network.name};
}

}  // namespace skep::agent::network
