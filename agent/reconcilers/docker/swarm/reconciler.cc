#include "agent/reconcilers/docker/swarm/reconciler.h"

#include "agent/clients/database.h"
#include "agent/effects/answers.h"

namespace skep::agent::swarm {
namespace {

Findings found_in(const Facts& facts) {
  Findings found;
  found.swarm.quorum_recovery = facts.regained;
  found.swarm.inactive = facts.info.swarm_state == "inactive";
  const bool ours = facts.info.swarm_state == "active" && facts.member_of;
  if (!ours || facts.cluster.empty()) return found;
  found.swarm.cluster_id = facts.cluster;
  found.swarm.node_id = facts.info.swarm_node;
  return found;
}

}  // namespace

SwarmRoom::SwarmRoom(const Context& context)
    : wanted_{.node = context.spec.node.value,
              .address = context.spec.self().private_address,
              .manager = context.spec.self().swarm_manager,
              .member = database::container_name(context.spec),
              .swarm = context.spec.swarm,
              .down = context.spec.down} {
  for (const protocol::Peer& peer : context.spec.peers) {
    wanted_.managers[peer.private_address] = peer.swarm_manager;
  }
}

Room::Judged SwarmRoom::judge(std::span<const Answer> seen) const {
  const auto facts = read(seen, wanted_.swarm.regain);
  if (!facts) return {facts.error(), Findings{}};
  return {swarm::decide(*facts, wanted_), found_in(*facts)};
}

std::vector<Effect> SwarmRoom::proof() const {
  if (!wanted_.manager) return {};
  const Dial dial{.address = wanted_.address, .port = kManagerPort};
  if (wanted_.down) return {dial, docker::look_at_info()};
  return {dial};
}

Result<void> SwarmRoom::proved(std::span<const Answer> seen) const {
  if (!wanted_.manager) return {};
  auto dialled = as<Dialled>(seen[0]);
  if (!dialled) return std::move(dialled).error();
  const bool hears = dialled->way == Way::Connected;
  if (hears != wanted_.down) return {};
  if (wanted_.down) {
    // Ours is left by now: who is in one still is in somebody else's.
    const auto info = docker::read_info(seen[1]);
    if (info && info->swarm_state != "inactive") return {};
  }
  return Error{Code::Unavailable,
               "port 2377 on " + wanted_.address +
                   (hears ? " still hears" : " does not hear: " + dialled->words)};
}

protocol::JoinTokens SwarmRoom::secrets(std::span<const Answer> seen) const {
  auto facts = read(seen, wanted_.swarm.regain);
  if (!facts || !facts->member_of || facts->join_manager.empty()) return {};
  return {.manager = facts->join_manager, .worker = facts->join_worker};
}

}  // namespace skep::agent::swarm
