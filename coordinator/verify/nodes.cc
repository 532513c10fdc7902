#include "coordinator/verify/nodes.h"

#include <algorithm>
#include <functional>
#include <thread>

#include "common/explanation.h"
#include "common/random.h"
#include "coordinator/remote/commands.h"
#include "coordinator/verify/checks.h"
#include "coordinator/verify/probes.h"

namespace skep::coordinator::verify {
namespace {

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
    const auto now = clock_offset(line, SystemClock().now().utc);
    // Network delay makes the node's clock look earlier, so the largest offset is the most
    // accurate.
    if (now) ahead = std::max(ahead.value_or(*now), *now);
  };
  const auto result = run_script(context, *target.machine,
                                 observe_script(context.config, target.observation.node), on_line);
  if (!result) {
    target.observation.error = one_line(result.error());
    return;
  }
  target.observation.clock_offset = ahead;
  target.observation.sections = parse_sections(result->out);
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
  script_output(context, *first, create_script(first->observation.node, run_id));
  for_each_reachable(targets, [&](VerifyTarget& target) {
    if (target.observation.arbitrator) return;
    script_output(context, target, insert_script(target.observation.node, run_id));
  });
  for_each_reachable(targets, [&](VerifyTarget& target) {
    std::vector<std::string> probes;
    for (const VerifyTarget& peer : targets) {
      const std::string probe =
          peer.observation.node == target.observation.node ? "" : peer.observation.probe_address();
      if (!probe.empty()) probes.push_back(probe);
    }
    const auto sections = parse_sections(
        script_output(context, target, count_script(target.observation.node, run_id, probes)));
    // No lock is needed: other threads read only this target's name and probe address.
    if (const auto rows = sections.find("rows"); rows != sections.end())
      target.observation.rows = rows->second;
    if (const auto peer_latencies = sections.find("pairs"); peer_latencies != sections.end()) {
      target.observation.peer_latencies = parse_peer_latencies(peer_latencies->second);
    }
  });
  script_output(context, *first, drop_script(first->observation.node, run_id));
}

}  // namespace

std::vector<VerifyCheck> check_nodes(const ClusterContext& context,
                                     const std::vector<Machine>& machines) {
  VerifyTargets targets = make_verify_targets(context, machines);
  for_each_reachable(targets, [&](VerifyTarget& target) { observe_node(context, target); });
  SystemRandom random;
  test_replication(context, targets, std::to_string(random.next()));

  std::vector<Observation> observations;
  for (VerifyTarget& target : targets) observations.push_back(std::move(target.observation));
  return run_checks(context.config, observations);
}

}  // namespace skep::coordinator::verify
