// skep verify: runs end-to-end checks over SSH, and adds what the agents have found.

#include "coordinator/cli/render/verify.h"

#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <thread>

#include "common/explanation.h"
#include "common/random.h"
#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/verify/checks.h"
#include "coordinator/cli/commands/verify/health.h"
#include "coordinator/cli/commands/verify/managers.h"
#include "coordinator/cli/commands/verify/probes.h"
#include "coordinator/cli/commands/verify_data/check.h"
#include "coordinator/cli/nodes/remote.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/swarm_kind.h"

namespace skep::coordinator {
namespace {

using verify::Observation;

struct VerifyTarget {
  Observation observation;
  std::optional<Machine> machine;
};

using VerifyTargets = std::vector<VerifyTarget>;

/// Calls `action` in parallel, one thread per target, and waits for all of them.
void for_each_reachable(VerifyTargets& targets, const std::function<void(VerifyTarget&)>& action) {
  std::vector<std::jthread> threads;
  for (VerifyTarget& target : targets) {
    if (target.machine && target.observation.error.empty())
      threads.emplace_back([&] { action(target); });
  }
}

VerifyTargets make_verify_targets(const ClusterContext& context, std::vector<Machine> machines) {
  VerifyTargets targets;
  for (const NodeConfig& node : context.roster) {
    VerifyTarget target;
    target.observation.node = node.name;
    target.observation.arbitrator = node.role == NodeRole::Arbitrator;
    const auto found = std::ranges::find(machines, node.name, &Machine::node);
    if (found == machines.end() || !found->running) {
      target.observation.error =
          found == machines.end() ? "the machine does not exist" : "the machine is off";
    } else {
      target.observation.address = found->private_address;
      target.machine = *found;
    }
    targets.push_back(std::move(target));
  }
  return targets;
}

/// Returns "" if the script could not run. The checks report the missing output.
std::string script_output(const ClusterContext& context, const VerifyTarget& target,
                          const std::string& script) {
  const auto result = run_script(context, *target.machine, script);
  return result ? result->out : "";
}

void observe_node(const ClusterContext& context, VerifyTarget& target) {
  std::optional<Duration> ahead;
  const auto on_line = [&](std::string_view line) {
    const auto now = verify::clock_offset(line, SystemClock().now().utc);
    // Network delay makes the node's clock look earlier, so the largest offset is the most
    // accurate.
    if (now) ahead = std::max(ahead.value_or(*now), *now);
  };
  const auto result =
      run_script(context, *target.machine,
                 verify::observe_script(context.config, target.observation.node), on_line);
  if (!result) {
    target.observation.error = one_line(result.error());
    return;
  }
  target.observation.clock_offset = ahead;
  target.observation.sections = verify::parse_sections(result->out);
  if (target.observation.sections.empty()) {
    target.observation.error = result->err.empty() ? "no output" : result->err;
  }
}

void test_replication(const ClusterContext& context, VerifyTargets& targets,
                      const std::string& run_id) {
  const auto first = std::ranges::find_if(targets, [](const VerifyTarget& target) {
    return target.machine && target.observation.status("wsrep_ready") == "ON";
  });
  if (first == targets.end()) return;
  script_output(context, *first, verify::create_script(first->observation.node, run_id));
  for_each_reachable(targets, [&](VerifyTarget& target) {
    if (target.observation.arbitrator) return;
    script_output(context, target, verify::insert_script(target.observation.node, run_id));
  });
  for_each_reachable(targets, [&](VerifyTarget& target) {
    std::vector<std::string> probes;
    for (const VerifyTarget& peer : targets) {
      const std::string probe =
          peer.observation.node == target.observation.node ? "" : peer.observation.probe_address();
      if (!probe.empty()) probes.push_back(probe);
    }
    const auto sections = verify::parse_sections(script_output(
        context, target, verify::count_script(target.observation.node, run_id, probes)));
    // No lock is needed: other threads read only this target's name and probe address.
    if (const auto rows = sections.find("rows"); rows != sections.end())
      target.observation.rows = rows->second;
    if (const auto peer_latencies = sections.find("pairs"); peer_latencies != sections.end()) {
      target.observation.peer_latencies = verify::parse_peer_latencies(peer_latencies->second);
    }
  });
  script_output(context, *first, verify::drop_script(first->observation.node, run_id));
}

Result<ClusterState> read_state_to_verify(const ClusterContext& context) {
  ASSIGN_OR_RETURN(const auto ledger, open_ledger_or_empty(context));
  return read_cluster_state(*ledger);
}

/// Returns why there is nothing to verify, or "" if there is a cluster to check.
std::string describe_unverifiable(const ClusterContext& context, const ClusterState& state) {
  const std::string& cluster = context.config.cluster;
  if (is_down_complete(state)) return "cluster " + cluster + " was stopped with `skep down`";
  const bool enrolled = std::ranges::any_of(context.roster, [&](const NodeConfig& node) {
    return state.has(fact::kAgentKey.of(node.name));
  });
  return enrolled ? "" : "cluster " + cluster + " has not been created yet";
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& loaded,
                    const VerifyOptions& options) {
  ClusterContext context = loaded;
  ASSIGN_OR_RETURN(const auto state, read_state_to_verify(context));
  if (const std::string obstacle = describe_unverifiable(context, state); !obstacle.empty())
    return report_error(invocation, context.config.cluster,
                        with_fix({.message = obstacle}, {"skep up"}), Exit::CheckFailed);
  context.config.swarm = swarm_kind(context.config, state.facts);
  context.config.max_servers = applied_config(context).max_servers;
  const Now started = SystemClock().now();
  ASSIGN_OR_RETURN(auto machines, find_machines(context));
  std::vector<VerifyCheck> data_checks;
  if (options.data) data_checks = verify_data::check_data(invocation, context, machines);
  // The DDL of the replication test would make the agents read all schemas again.
  std::vector<VerifyCheck> health_checks = verify::check_health(context);
  if (context.config.swarm == protocol::SwarmKind::Classic)
    health_checks.push_back(verify::check_managers(context));
  VerifyTargets targets = make_verify_targets(context, std::move(machines));
  for_each_reachable(targets, [&](VerifyTarget& target) { observe_node(context, target); });
  SystemRandom random;
  test_replication(context, targets, std::to_string(random.next()));

  std::vector<Observation> observations;
  for (VerifyTarget& target : targets) observations.push_back(std::move(target.observation));
  const Now now = SystemClock().now();
  Verification result{.cluster = context.config.cluster,
                      .at = now.utc,
                      .duration = now.tick - started.tick,
                      .checks = verify::run_checks(context.config, observations)};
  result.checks.insert(result.checks.end(), health_checks.begin(), health_checks.end());
  result.checks.insert(result.checks.end(), data_checks.begin(), data_checks.end());
  return print_result(invocation, verify_json(result),
                      verify_text(result, result_style(invocation)),
                      static_cast<int>(result.passed() ? Exit::Success : Exit::CheckFailed));
}

}  // namespace skep::coordinator
