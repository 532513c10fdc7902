#include "agent/reconcilers/classic/endpoints/reconciler.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "agent/clients/docker.h"
#include "agent/reconcilers/classic/endpoints/allocations.h"
#include "agent/reconcilers/shared/overlay_waits.h"
#include "common/ipv4.h"
#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::endpoints {
namespace {

using cluster_store::Endpoint;
using protocol::NodeSpec;

std::string name_for_removal(const Endpoint& endpoint) {
  return "skep-stale-" + endpoint.id;
}

bool is_on_any(const Endpoint& endpoint, const std::vector<protocol::Peer>& peers) {
  return std::ranges::count(peers, endpoint.host, &protocol::Peer::private_address) > 0;
}

bool is_stale(const Endpoint& endpoint, const Facts& facts, const NodeSpec& spec) {
  if (endpoint.name == name_for_removal(endpoint)) return true;
  const std::string container = container_of(endpoint);
  if (endpoint.host == spec.self().private_address) return facts.stopped.contains(container);
  const bool on_peer = is_on_any(endpoint, spec.peers);
  for (const auto& [name, address] : fixed_addresses(spec)) {
    const bool predecessor = endpoint.address == address && (container == name || !on_peer);
    if (predecessor) return facts.stopped.contains(name);
  }
  // The spec may be old, and a new machine may have the address of a removed one.
  return !on_peer && is_on_any(endpoint, spec.removed_peers) &&
         !contains(facts.store.engines, endpoint.host);
}

CallConsul rename_endpoint(const Endpoint& endpoint, const std::string& name,
                           const NodeSpec& spec) {
  auto record = nlohmann::json::parse(endpoint.record.value);
  record["name"] = name;
  return replace_record(spec.consul.store.token, endpoint.record, record.dump());
}

/// A machine and its replacement run side by side, with the same container names. Docker tracks an
/// endpoint by its ID, so a new name does not disturb the other machine's container.
std::optional<Change> free_name(const std::string& name, const Facts& facts, const NodeSpec& spec) {
  const auto holder = std::ranges::find(facts.store.endpoints, name, &Endpoint::name);
  if (holder == facts.store.endpoints.end()) return std::nullopt;
  return Change{.description = "rename the network endpoint of " + name + " on " + holder->host,
                .effect = rename_endpoint(*holder, name + "@" + holder->id, spec)};
}

/// Docker deletes an endpoint only by name, and only if no local container has that name. A unique
/// name also ensures that the request cannot hit a newer endpoint of the same container.
Change remove_endpoint(const Endpoint& endpoint, const Facts& facts, const NodeSpec& spec) {
  const std::string name = name_for_removal(endpoint);
  return {.description = "remove the stale network endpoint of " + endpoint.name,
          .effect = rename_endpoint(endpoint, name, spec),
          .reprobe_on_failure = true,  // Docker or another node may remove it first.
          .retry_key = endpoint.id,
          .failure_reason = Reason::StaleEndpoint,
          .failure_explanation = {.cause = "No container can use its name or its address.",
                                  .evidence = {endpoint.address + " on " + endpoint.host},
                                  .fix = {"Check Docker's log: skep ssh " + spec.node.value +
                                          " -- journalctl -u docker"}},
          .followed_by = {docker::disconnect_endpoint(facts.store.network_id, name)}};
}

/// Docker writes an endpoint and the allocation of its address separately.
std::optional<Change> release_if_leaked(const std::string& address, const Facts& facts,
                                        const NodeSpec& spec) {
  const auto& bitmap = facts.store.allocations;
  const auto subnet = parse_cidr(spec.network.subnet);
  const bool held = std::ranges::count(facts.store.endpoints, address, &Endpoint::address) > 0;
  if (!bitmap || !subnet || held) return std::nullopt;
  auto released = release_address(bitmap->value, parse_ipv4(address).value_or(0) - subnet->first());
  if (!released) return std::nullopt;
  return Change{.description = "release the leaked overlay address " + address,
                .effect = replace_record(spec.consul.store.token, *bitmap, *std::move(released))};
}

}  // namespace

Decision decide(const Facts& facts, const NodeSpec& spec) {
  for (const Endpoint& endpoint : facts.store.endpoints) {
    if (is_stale(endpoint, facts, spec)) return remove_endpoint(endpoint, facts, spec);
  }
  for (const auto& [name, address] : fixed_addresses(spec)) {
    if (!facts.stopped.contains(name)) continue;
    if (auto change = free_name(name, facts, spec)) return *std::move(change);
    if (auto change = release_if_leaked(address, facts, spec)) return *std::move(change);
  }
  return Satisfied{};
}

std::vector<Effect> EndpointsReconciler::probes() const {
  return {get_records(spec_.consul.store.token, cluster_store::Consistency::Leader)};
}

std::vector<Effect> EndpointsReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  const auto store = cluster_store::read_snapshot(results[0], spec_.network);
  return store ? container_probes(spec_, *store) : std::vector<Effect>{};
}

Result<Decision> EndpointsReconciler::decide(std::span<const EffectResult> results) const {
  const auto store = cluster_store::read_snapshot(results[0], spec_.network);
  if (store) return endpoints::decide(read(spec_, *store, results.subspan(1)), spec_);
  Wait wait = await_cluster_store(store.error());
  wait.harmless = true;  // Running containers do not need the store.
  return wait;
}

}  // namespace skep::agent::endpoints
