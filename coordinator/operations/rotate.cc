// `skep rotate`: replaces credentials that the cluster itself uses. See policy/security/rotation.h.
//
// All nodes accept the new credentials (Distribute) before any uses them (Activate), and all use
// them before any stops accepting the old ones (Retire). No two nodes ever reject each other. The
// rolling restart comes after Retire, so that no connection that an old certificate authenticated
// outlives it. Settle deletes the old material last.

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/keyring.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/retirement.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/security/client_tls.h"
#include "coordinator/policy/security/rotation.h"
#include "coordinator/policy/swarm/swarm.h"

namespace skep::coordinator::operations {
namespace {

Result<void> require_all_nodes_online(const PolicyInput& input, RotationScope scope) {
  const std::string cause = "A node that misses a rotation cannot reach the others afterwards.";
  // A node that `skep state adopt` left out can only be added back once there are CAs that can
  // sign.
  const bool only_authorities = scope == RotationScope::Ca || scope == RotationScope::ClientCa;
  if (const std::string names = unlisted_node_names(input); !names.empty() && !only_authorities) {
    return refusal(Reason::NodeNotInConfig,
                   input.config.path + " does not list " + names + ". Nothing was rotated",
                   {.cause = cause, .fix = {"Add the node back, run `skep up`, then retry."}});
  }
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase == Phase::Online) continue;
    Explanation explanation{.cause = cause, .fix = {"skep up  # starts the machine if it is off"}};
    if (!is_unused_machine(input.state, node.name))
      explanation.fix.push_back("skep replace " + node.name.value +
                                "  # if it is permanently lost");
    return refusal(Reason::NodeUnreachable,
                   node.name.value + " is unreachable. Nothing was rotated", explanation);
  }
  return {};
}

/// The operator has to update the applications after the first phase, so that phase is an operation
/// of its own.
Result<Plan> plan_client_ca(const PolicyInput& input, bool finish) {
  using enum StepKind;
  RETURN_IF_ERROR(require_unpaired(input.state, "rotate the client CA", "All sites use that CA."));
  if (!input.config.security.tls)
    return refusal(Reason::NothingToRotate, "there is no client CA, because security.tls is false");
  const bool begun =
      credential_state(input.state.facts, Credential::ClientCa).phase != RotationPhase::Settled;
  if (has_supplied_certificate(input.config) && !begun) {
    return refusal(Reason::NothingToRotate, "the members present the certificate in skep.yaml",
                   {.fix = {"Replace its files, then run `skep up`."}});
  }
  if (!finish) return Plan{.title = "Add a new client CA", .steps = {{Distribute}}};
  if (!begun) {
    return refusal(Reason::NothingToRotate, "there is no new client CA to switch to",
                   {.fix = {"skep rotate client-ca  # creates one"}});
  }
  return Plan{.title = "Switch to the new client CA",
              .steps = {{Distribute}, {Activate}, {Retire}, {Settle}}};
}

}  // namespace

Result<Plan> plan(const PolicyInput& input, const RotateParams& params) {
  using enum StepKind;
  RETURN_IF_ERROR(require_running_cluster(input));
  RETURN_IF_ERROR(require_all_nodes_online(input, params.scope));
  ASSIGN_OR_RETURN(const auto nodes, rolling_order(input, {}));
  const RotationScope scope = params.scope;
  if (scope == RotationScope::ClientCa) return plan_client_ca(input, params.finish);
  const Result<void> swarm_credentials = swarm_policy(input).require_own_credentials();
  if (scope == RotationScope::Swarm && !swarm_credentials) return swarm_credentials.error();

  const bool all = scope == RotationScope::All;
  const bool has_phases = !phased_credentials(scope).empty();
  Steps steps;
  // These come first, so that a stolen agent key cannot be used to fetch the new secrets.
  if (all || scope == RotationScope::AgentKeys)
    append_steps(steps, {}, {CheckSsh, ReplaceAgentKeys});
  if (scope == RotationScope::Certificates) {
    append_steps(steps, {}, {Activate});  // The nodes accept any certificate of their CA.
  } else if (has_phases) {
    append_steps(steps, {}, {Distribute, Activate, Retire});
  }
  if (swarm_credentials && (all || scope == RotationScope::Swarm))
    append_steps(steps, {}, {RotateSwarm});
  if (needs_rolling_restart(scope)) {
    for (const NodeId& node : nodes)
      append_steps(steps, node, {Reserve, Drain, Stop, RestartDocker, Start});
  }
  if (has_phases) append_steps(steps, {}, {Settle});
  return Plan{"Rotate " + std::string(protocol::to_string(scope)), std::move(steps)};
}

/// The credentials stay in their phase, from which the next rotation continues.
Result<Steps> unwind(const PolicyInput& input, const Operation& operation, const RotateParams&) {
  return unwind(input, operation, RestartParams{});
}

}  // namespace skep::coordinator::operations
