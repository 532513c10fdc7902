#include "agent/reconcilers/docker/network/reconciler.h"

#include <algorithm>

namespace skep::agent::network {
namespace {

/// Returns whether this is a single-node cluster, apart from machines that are joining or leaving.
/// Its member must not wait for them.
bool is_only_manager(const protocol::NodeSpec& spec) {
  return !spec.galera.state_uuid.empty() && spec.self().swarm_manager &&
         std::ranges::count_if(spec.peers, &protocol::Peer::swarm_manager) == 1;
}

}  // namespace

NetworkReconciler::NetworkReconciler(const Context& context)
    : desired_{.node = context.spec.node.value,
               .network = context.spec.network,
               .probe_address = probe_address(context.spec.self().overlay_address),
               .down = context.spec.down,
               .probe_name = probe_container_name(context.spec.node),
               .store_token = context.spec.consul.store.token} {
  if (desired_.down || is_only_manager(context.spec)) return;
  for (const auto& peer : context.spec.peers) {
    if (peer.node == context.spec.node || peer.excluded) continue;
    desired_.targets.push_back(
        {.node = peer.node.value, .address = probe_address(peer.overlay_address)});
  }
}

std::vector<Effect> NetworkReconciler::probes() const {
  return network::probes(desired_);
}

std::vector<Effect> NetworkReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  return network::follow_up_probes(desired_, results);
}

Reconciler::Evaluation NetworkReconciler::evaluate(std::span<const EffectResult> results) const {
  const auto facts = read(desired_, results);
  if (!facts) return {facts.error(), Findings{}};
  Findings found;
  found.network.absent = facts->is_absent_from_store();
  const auto& existing = facts->network;
  if (existing && existing->driver == "overlay" && existing->subnet == desired_.network.subnet &&
      !is_outdated(*facts, desired_)) {
    found.network.network_id = existing->id;
  }
  return {network::decide(*facts, desired_), std::move(found)};
}

}  // namespace skep::agent::network
