#include "coordinator/preflight/targets.h"

#include <algorithm>

#include "common/machine_name.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/policy/bringup/plan_disk.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/spec/server_settings.h"
#include "coordinator/policy/spec/spec_builder.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator::checks {
namespace {

/// Prefers a machine that has the agent. One that is being replaced may be faulty itself.
const NodeState* choose_partner(const PolicyInput& input, const NodeState& node) {
  for (const Phase phase : {Phase::Online, Phase::Enrolled, Phase::Reachable}) {
    for (const NodeState& other : input.fleet.nodes) {
      if (other.phase == phase && other.machine && !is_paused(input.state, other.name) &&
          configured_name(other.name) != configured_name(node.name)) {
        return &other;
      }
    }
  }
  return nullptr;
}

}  // namespace

bool is_new_host(const ClusterState& state, const NodeConfig& node) {
  // During `skep state adopt`, a running node has no key until its agent has been reinstalled.
  if (state.has(fact::kAdoptionPending) || state.has(fact::kNotAdopted.of(node.name))) return false;
  return node.listing != Listing::Deleted && !is_retiring(state, node.name) &&
         !has_agent(state, host_owner(state, node));
}

std::vector<CheckTarget> make_targets(const PolicyInput& input,
                                      const ProviderEnvironment& environment,
                                      const std::vector<Machine>& machines) {
  protocol::NodeSpec common = build_common_spec(input, {.provider = environment}).spec;
  const protocol::ServerSettings server = desired_settings(input);
  std::ranges::replace(common.engine.images, common.galera.image, server.image);
  protocol::set_server_settings(common.galera, server);
  common.image_sources = {};  // A host gets no registry logins before it joins.
  // The ledger does not have the address of a machine that `skep up` has never seen.
  for (const Machine& machine : machines) {
    if (common.has_peer(machine.node)) continue;
    const NodeRole role = find_in_roster(input.config.nodes, machine.node)->role;
    common.peers.push_back({.node = machine.node,
                            .private_address = machine.private_address,
                            .arbitrator = role == NodeRole::Arbitrator,
                            .client_port = common.galera.client_port,
                            .published = common.galera.publish});
  }
  std::vector<CheckTarget> targets;
  for (const Machine& machine : machines) {
    CheckTarget target{machine, common, input.config.mtu};
    if (machine.host_key.empty())
      target.machine.host_key = input.state.get(fact::kHostKey.of(machine.node));
    target.spec.node = machine.node;
    target.spec.disk.approved_disk = granted_disk(input.state, machine.node);
    const std::string& device = find_in_roster(input.config.nodes, machine.node)->disk;
    if (!device.empty()) target.spec.disk.device = device;
    targets.push_back(std::move(target));
  }
  return targets;
}

std::vector<CheckTarget> targets_before_install(const PolicyInput& input,
                                                const ProviderEnvironment& environment,
                                                const NodeState& node) {
  const NodeConfig& entry = *find_in_roster(input.config.nodes, node.name);
  if (input.request.skip_checks() || !is_new_host(input.state, entry)) return {};
  const NodeState* partner = choose_partner(input, node);
  if (partner == nullptr) return make_targets(input, environment, {*node.machine});
  auto targets = make_targets(input, environment, {*node.machine, *partner->machine});
  targets.back().network_only = true;
  return targets;
}

}  // namespace skep::coordinator::checks
