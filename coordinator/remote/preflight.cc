#include "coordinator/remote/preflight.h"

#include <unistd.h>

#include <algorithm>

#include "common/machine_name.h"
#include "common/reasons/policy.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/inputs/image_inputs.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/policy/recovery/rebuild.h"
#include "coordinator/preflight/evaluate.h"
#include "coordinator/preflight/targets.h"
#include "coordinator/providers/machine_control.h"
#include "coordinator/providers/ssh_keys.h"
#include "coordinator/ssh/inspector.h"
#include "coordinator/ssh/ssh_installer.h"
#include "protocol/spec/capacity.h"

namespace skep::coordinator {
namespace {

using protocol::Check;
using protocol::CheckResult;
using protocol::CheckResults;

/// Leaves no new host key pinned, so that a host that fails can be reinstalled or exchanged.
Result<CheckResults> inspect_without_pinning(const ClusterContext& context,
                                             const std::vector<CheckTarget>& targets) {
  if (targets.empty()) return CheckResults{};
  RETURN_IF_ERROR(create_state_directory(context));
  std::vector<NodeId> unpinned;
  for (const CheckTarget& target : targets) {
    const std::string path = install::known_hosts_path(context.state_dir, target.machine.node);
    if (target.machine.host_key.empty() && ::access(path.c_str(), F_OK) != 0)
      unpinned.push_back(target.machine.node);
  }
  CheckResults results = inspect_hosts({context.state_dir, installed::agent_bundle()}, targets);
  for (const NodeId& node : unpinned) {
    RETURN_IF_ERROR(forget_host_key(context.state_dir, node));
  }
  return results;
}

}  // namespace

Result<CheckResults> check_hosts(const ClusterContext& context, CheckScope scope) {
  ASSIGN_OR_RETURN(const auto ledger, open_ledger_or_empty(context));
  ClusterState state = read_cluster_state(*ledger);
  if (scope == CheckScope::AfterRebuild)
    state.facts.apply(facts_after_erasure(context.config, state.facts));
  // Before a rebuild, the hosts must suit the kind of swarm that they are going to get.
  state.facts.apply({{fact::kSwarmKind, context.config.swarm}});
  const Config roster = resolve_roster(context.config, state.facts);
  const auto in_scope = [&](const NodeConfig& node) {
    return scope != CheckScope::NewHosts || checks::is_new_host(state, node);
  };
  if (std::ranges::none_of(roster.nodes, in_scope)) return CheckResults{};
  ASSIGN_OR_RETURN(const auto provider, make_provider(context));
  ASSIGN_OR_RETURN(const auto machines, provider->describe(roster.nodes));

  CheckResults stopped;
  std::vector<Machine> running;
  for (const Machine& machine : machines) {
    const NodeConfig* node = find_in_roster(roster.nodes, machine.node);
    if (node == nullptr || node->listing == Listing::Deleted) continue;
    if (host_owner(state, *node) != node->name) continue;
    if (machine.running) {
      running.push_back(machine);
      continue;
    }
    stopped.push_back(CheckResult::warn(Check::Ssh, Reason::MachineOff,
                                        "not running, so not checked",
                                        {.evidence = {machine.message}, .fix = {"skep up"}})
                          .on(machine.node));
  }
  const MachineControl* control = provider->machine_control();
  const auto environment =
      control == nullptr ? ProviderEnvironment{} : control->saved_environment();
  const Now now = SystemClock().now();
  auto targets = checks::make_targets({roster, Request{}, state, make_fleet(roster, now.tick), now},
                                      environment, running);
  for (CheckTarget& target : targets)
    target.network_only = !in_scope(*find_in_roster(roster.nodes, target.machine.node));
  if (scope == CheckScope::AfterRebuild) {
    ASSIGN_OR_RETURN(const auto sources, load_image_sources(context));
    for (CheckTarget& target : targets) {
      target.spec.rebuild = 1;
      target.spec.image_sources = sources;
    }
  }
  auto results = inspect_without_pinning(context, targets);
  if (results) results->insert(results->end(), stopped.begin(), stopped.end());
  return results;
}

CheckResults check_machine_sizes(const Config& config, const std::map<NodeId, MachineSize>& sizes) {
  CheckResults results;
  for (const auto& [name, size] : sizes) {
    const NodeConfig* node = find_in_roster(config.nodes, configured_name(name));
    const bool arbitrator = node != nullptr && node->role == NodeRole::Arbitrator;
    const protocol::NodeSpec spec{.node = name,
                                  .peers = {{.node = name, .arbitrator = arbitrator}},
                                  .disk = config.disk,
                                  .galera = config.galera};
    const protocol::HostFacts host{.memory = size.memory};
    if (size.memory.count > 0) results.push_back(protocol::check_memory(spec, host).on(name));
    results.push_back(protocol::check_disk_size(spec, host, size.disk, spec.disk.layout).on(name));
  }
  return results;
}

}  // namespace skep::coordinator
