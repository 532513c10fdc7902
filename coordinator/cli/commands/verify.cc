// skep verify: runs end-to-end checks over SSH, and adds what the agents have found.

#include "coordinator/render/verify.h"

#include <algorithm>

#include "common/explanation.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/verify_data.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/swarm_kind.h"
#include "coordinator/remote/commands.h"
#include "coordinator/verify/health.h"
#include "coordinator/verify/managers.h"
#include "coordinator/verify/nodes.h"

namespace skep::coordinator {
namespace {

Result<ClusterState> read_state_to_verify(const ClusterContext& context) {
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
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
  std::vector<VerifyCheck> compared;
  if (options.data) {
    ASSIGN_OR_RETURN(compared, check_data(invocation, context));
  }
  // The DDL of the replication test would make the agents read all schemas again.
  std::vector<VerifyCheck> health_checks = verify::check_health(context);
  if (context.config.swarm == protocol::SwarmKind::Classic)
    health_checks.push_back(verify::check_managers(context));
  std::vector<VerifyCheck> checks = verify::check_nodes(context, machines);
  const Now now = SystemClock().now();
  Verification result{.cluster = context.config.cluster,
                      .at = now.utc,
                      .duration = now.tick - started.tick,
                      .checks = std::move(checks)};
  result.checks.insert(result.checks.end(), health_checks.begin(), health_checks.end());
  result.checks.insert(result.checks.end(), compared.begin(), compared.end());
  return print_result(invocation, render_json(verify_fields, result),
                      verify_text(result, result_style(invocation)),
                      static_cast<int>(result.passed() ? Exit::Success : Exit::CheckFailed));
}

}  // namespace skep::coordinator
