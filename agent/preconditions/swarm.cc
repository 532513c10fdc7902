// What the member needs from the swarm to be on the overlay network.

#include <algorithm>

#include "agent/clients/database.h"
#include "agent/clients/json.h"
#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "agent/reconcile/swarm_backend.h"
#include "protocol/reconciler_names.h"

namespace skep::agent::preconditions {
namespace {

Probes ask_if_manager(const Node& node, const char* path) {
  if (!swarm_backend(node.spec).daemon_is_manager(node.spec)) return {};
  return {CallDocker{.method = "GET", .path = path, .timeout = kProbeTimeout}};
}

/// Only managers can see the node list, so they also look after the workers.
bool is_responsible_for(const protocol::NodeSpec& spec, const JsonView& entry) {
  if (entry["ManagerStatus"].is_object())
    return entry["ManagerStatus"]["Addr"].text() == spec.self().private_address + ":2377";
  const std::string address = entry["Status"]["Addr"].text();
  return std::ranges::count(spec.peers, address, &protocol::Peer::private_address) > 0;
}

}  // namespace

Probes probe_availability(const Node& node) {
  return ask_if_manager(node, "/nodes");
}

/// Sources: moby issues 33303 and 35889.
Finding check_availability(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto body, http_body(results[0]));
  const JsonDocument document(body.value_or(""));
  for (const JsonView& entry : document.root().elements()) {
    const std::string availability = entry["Spec"]["Availability"].text();
    if (availability != "drain" && availability != "pause") continue;
    if (entry["Status"]["State"].text() != "ready" || !is_responsible_for(node.spec, entry))
      continue;
    return fixed_by_command(
        node,
        "the swarm availability of " + entry["Description"]["Hostname"].text() + " is " +
            availability,
        {.cause = "Such a node cannot attach containers to the overlay network. For maintenance, "
                  "use `skep pause`."},
        {"docker", "node", "update", "--availability", "active", entry["ID"].text()});
  }
  return std::nullopt;
}

Probes probe_managers(const Node& node) {
  return ask_if_manager(node, "/nodes");
}

/// A demoted node cannot promote itself.
Finding check_managers(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto body, http_body(results[0]));
  const JsonDocument document(body.value_or(""));
  for (const JsonView& entry : document.root().elements()) {
    if (entry["Spec"]["Role"].text() != "worker" || entry["Status"]["State"].text() != "ready")
      continue;
    const auto peer = std::ranges::find(node.spec.peers, entry["Status"]["Addr"].text(),
                                        &protocol::Peer::private_address);
    if (peer == node.spec.peers.end() || !peer->swarm_manager) continue;
    return Problem{
        .message = peer->node.value + " is not a swarm manager",
        .explanation = {.cause = "It was demoted, so the swarm tolerates fewer failures.",
                        .fix = {node.ssh("docker node promote " + entry["ID"].text())}},
        .reconciler = protocol::reconciler::kSwarm};
  }
  return std::nullopt;
}

Probes probe_autolock(const Node& node) {
  return ask_if_manager(node, "/swarm");
}

/// This is not repaired, because Skep does not turn off a security feature.
Finding check_autolock(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto body, http_body(results[0]));
  const JsonDocument document(body.value_or(""));
  if (document.root()["Spec"]["EncryptionConfig"]["AutoLockManagers"].flag() != true)
    return std::nullopt;
  return Problem{.message = "the swarm has autolock enabled",
                 .explanation = {.cause = "After a restart of Docker, MariaDB stays down until "
                                          "somebody enters the unlock key.",
                                 .fix = {node.ssh("docker swarm update --autolock=false")}}};
}

Probes probe_attachment(const Node& node) {
  if (!node.member.container_running) return {};
  return {docker::inspect_container(database::container_name(node.spec))};
}

/// `docker network disconnect` changes the container for good, so a restart does not undo it.
Finding check_attachment(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto member, docker::read_container(results[0]));
  const std::string& network = node.spec.network.name;
  if (!member || !member->running() || member->addresses.contains(network)) return std::nullopt;
  const std::string name = database::container_name(node.spec);
  return fixed_by_command(
      node, name + " is not attached to the overlay network " + network,
      {.cause = "The container was disconnected, so it cannot reach the other members."},
      {"docker", "network", "connect", "--ip", node.spec.self().overlay_address, network, name});
}

}  // namespace skep::agent::preconditions
