#include "agent/reconcilers/docker/swarm/reconciler.h"

#include "agent/clients/database.h"
#include "agent/effects/results.h"

namespace skep::agent::swarm {
namespace {

Findings make_findings(const Facts& facts) {
  Findings found;
  found.swarm.quorum_recovery = facts.quorum_recovery;
  found.swarm.inactive = facts.info.swarm_state == "inactive";
  const bool ours = facts.info.swarm_state == "active" && facts.member_of;
  if (!ours || facts.cluster.empty()) return found;
  found.swarm.cluster_id = facts.cluster;
  found.swarm.node_id = facts.info.swarm_node;
  found.swarm.token_version = facts.credentials.token_version;
  found.swarm.ca_version = facts.credentials.ca_version;
  if (facts.credentials.rotating && found.swarm.ca_version > 0) --found.swarm.ca_version;
  return found;
}

}  // namespace

SwarmReconciler::SwarmReconciler(const Context& context)
    : desired_{.node = context.spec.node.value,
               .address = context.spec.self().private_address,
               .manager = context.spec.self().swarm_manager,
               .member = database::container_name(context.spec),
               .swarm = context.spec.swarm,
               .down = context.spec.down,
               .leave = context.spec.leave,
               .subnets = {context.spec.private_subnet, context.spec.network.subnet}} {
  for (const protocol::Peer& peer : context.spec.removed_peers) {
    if (!context.spec.has_peer(peer.node)) desired_.removed.push_back(peer.node.value);
  }
  for (const protocol::Peer& peer : context.spec.peers) {
    desired_.managers[peer.private_address] = peer.swarm_manager;
  }
}

Reconciler::Evaluation SwarmReconciler::evaluate(std::span<const EffectResult> results) const {
  const auto facts = read(results, desired_.swarm.quorum_recovery, desired_.removed);
  if (!facts) return {facts.error(), Findings{}};
  return {swarm::decide(*facts, desired_), make_findings(*facts)};
}

std::vector<Effect> SwarmReconciler::verification_probes() const {
  if (!desired_.manager) return {};
  const Dial dial{.address = desired_.address, .port = kManagerPort};
  if (desired_.down) return {dial, docker::get_info()};
  return {dial};
}

Result<void> SwarmReconciler::verify(std::span<const EffectResult> results) const {
  if (!desired_.manager) return {};
  ASSIGN_OR_RETURN(auto dial_result, as<DialResult>(results[0]));
  const bool listening = dial_result.outcome == DialOutcome::Connected;
  if (listening != desired_.down) return {};
  if (desired_.down) {
    // Skep's swarm has been left, so the port belongs to a foreign one.
    const auto info = docker::read_info(results[1]);
    if (info && info->swarm_state != "inactive") return {};
  }
  return Error{Code::Unavailable,
               "swarm port 2377 on " + desired_.address +
                   (listening ? " is still open" : " is not reachable: " + dial_result.message)};
}

protocol::JoinTokens SwarmReconciler::secrets(std::span<const EffectResult> results) const {
  auto facts = read(results, desired_.swarm.quorum_recovery);
  if (!facts || !facts->member_of || facts->join_manager.empty()) return {};
  return {.manager = facts->join_manager, .worker = facts->join_worker};
}

}  // namespace skep::agent::swarm
