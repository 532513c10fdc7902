#include "agent/reconcilers/consul/reconciler.h"

#include <algorithm>
#include <utility>

#include "agent/reconcilers/consul/configuration.h"
#include "common/reasons/docker.h"

namespace skep::agent::consul {
namespace {

Desired desired_state(const Context& context) {
  Desired desired{.node = context.spec.node.value,
                  .address = context.spec.self().private_address,
                  .server = context.spec.self().consul_server,
                  .consul = context.spec.consul,
                  .bootstrapped = !context.spec.galera.state_uuid.empty(),
                  .down = context.spec.down,
                  .leave = context.spec.leave,
                  .peers = context.spec.peers,
                  .tls = context.spec.tls.find(protocol::TrustDomain::Consul) != nullptr,
                  .assigned = context.assigned};
  for (const auto& peer : context.spec.removed_peers) {
    if (!context.spec.has_peer(peer.node)) desired.removed.push_back(peer.node.value);
  }
  for (const auto& peer : context.spec.peers) {
    if (!peer.consul_server) continue;
    desired.servers.push_back(peer.private_address);
    // Joining itself would count as success, and Consul would stop looking for the others.
    if (peer.node != context.spec.node) desired.others.push_back(peer.private_address);
  }
  return desired;
}

/// Returns whether Raft still counts a former server and has no majority without this node. The
/// coordinator cannot work that out, because it counts only the servers in skep.yaml.
bool is_needed_for_quorum(const Facts& facts, const Desired& desired) {
  std::size_t others = 0;
  bool has_former_server = false;
  for (const std::string& voter : facts.voters) {
    const std::string address = voter.substr(0, voter.rfind(':'));
    const bool alive = std::ranges::count(facts.servers_alive, address) > 0;
    if (alive && address != desired.address) ++others;
    if (std::ranges::count(desired.servers, address) == 0) has_former_server = true;
  }
  return has_former_server && 2 * others <= facts.voters.size();
}

/// Without a leader the voters are unknown, but gossip still shows a failed former server.
bool may_be_needed_for_quorum(const Facts& facts, const Desired& desired) {
  const auto is_former = [&](const std::string& address) {
    return std::ranges::count(desired.servers, address) == 0;
  };
  return std::ranges::count(facts.servers_alive, desired.address) > 0 &&
         std::ranges::any_of(facts.servers_failed, is_former);
}

Findings make_findings(const Facts& facts, const Desired& desired) {
  const bool has_leader = !facts.leader.empty();
  const bool needed =
      has_leader ? is_needed_for_quorum(facts, desired) : may_be_needed_for_quorum(facts, desired);
  return {.consul = {.quorum_recovery = facts.quorum_recovery,
                     .needed_for_quorum = needed,
                     .leader = facts.leader,
                     .voters = has_leader ? facts.voters.size() : 0}};
}

}  // namespace

ConsulReconciler::ConsulReconciler(const Context& context) : desired_(desired_state(context)) {}

Reconciler::Evaluation ConsulReconciler::evaluate(std::span<const EffectResult> results) const {
  const auto facts = read(results);
  if (!facts) return {facts.error(), Findings{}};
  if (!desired_.down && (desired_.config.empty() || desired_.name_servers != facts->name_servers ||
                         desired_.tls_revision != facts->tls_revision)) {
    desired_.tls_revision = facts->tls_revision;
    desired_.name_servers = facts->name_servers;
    desired_ = complete(std::move(desired_));
  }
  return {consul::decide(*facts, desired_), make_findings(*facts, desired_)};
}

bool ConsulReconciler::is_tolerable(const Error& error,
                                    std::span<const EffectResult> results) const {
  if (error.reason != Reason::ConsulCredentialsNotApplied) return false;
  const auto facts = read(results);
  return facts && facts->in_catalog;
}

std::vector<Effect> ConsulReconciler::verification_probes() const {
  if (desired_.down) return {docker::inspect_container(std::string(kContainer))};
  return {get({}, "/v1/catalog/nodes")};
}

Result<void> ConsulReconciler::verify(std::span<const EffectResult> results) const {
  if (desired_.down) {
    ASSIGN_OR_RETURN(auto container, docker::read_container(results[0]));
    if (!container) return {};
    return Error{Code::Unavailable, "the Consul container still exists"};
  }
  ASSIGN_OR_RETURN(auto addresses, read_catalog(results[0]));
  if (std::find(addresses.begin(), addresses.end(), desired_.address) != addresses.end()) return {};
  return Error{Code::Unavailable, "Consul's catalog does not list " + desired_.address};
}

}  // namespace skep::agent::consul
