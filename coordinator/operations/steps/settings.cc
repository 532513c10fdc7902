// The steps that roll out MariaDB's settings and roll them back.
//
// The ledger has the cluster's settings, and an override for each node that a rollout has reached.
// Specs come from these, never from skep.yaml. Invariant: a running member keeps its settings until
// its turn. A value that MariaDB cannot start with thus stops one member, instead of all of them.
// CommitSettings makes the new settings the cluster's own once every node has them.

#include "common/reasons/operations.h"
#include "coordinator/model/nodes/report.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/spec/server_settings.h"

namespace skep::coordinator::operations {
namespace {

/// The agent allows 30 minutes for pulling an image.
constexpr Duration kValidateStepTimeout{2'100'000};
constexpr Duration kApplyStepTimeout{120'000};
/// How long a node may keep reporting a failure that the rejected settings caused.
constexpr Duration kStaleFailureTimeout{30'000};

struct Direction {
  const protocol::ServerSettings& from;
  const protocol::ServerSettings& to;
};

/// A rollback is a rollout in the other direction.
Direction direction_of(const Operation& operation) {
  if (const auto* upgrade = std::get_if<UpgradeParams>(&operation.params))
    return {upgrade->from, upgrade->to};
  if (const auto* restore = std::get_if<RestoreParams>(&operation.params))
    return {restore->server, restore->server};
  const auto& params = std::get<ReconfigureParams>(operation.params);
  return operation.failure ? Direction{params.to, params.from} : Direction{params.from, params.to};
}

/// Returns the entry that gives the node its next settings, or nullopt if it has them.
std::optional<Entry> switch_settings(const StepInput& input) {
  const protocol::ServerSettings& next = direction_of(input.operation).to;
  if (node_settings(input.state, input.name) == next) return std::nullopt;
  const auto key = fact::kNodeSettings.of(input.name);
  return next == input.state.get(fact::kServerSettings) ? Put{{{key, kUnset}}} : Put{{{key, next}}};
}

/// Returns the report of a member that cannot start. A joiner also exits if it finds no cluster,
/// which is not the fault of its settings.
const protocol::Report* find_failed_start(const StepInput& input) {
  const NodeState& node = *input.node;
  const ReconcilerStatus* galera = node.reconciler(protocol::reconciler::kGalera);
  // A failure from before this spec was that of the previous settings.
  if (galera == nullptr || !node.spec.sent || !node.observed_for_current_spec(*galera))
    return nullptr;
  if (node.galera_findings().bootstrap_refused) return &galera->report;
  const bool bootstraps = node.spec.sent->galera.bootstrap_node == node.name;
  const bool has_cluster_to_join =
      membership(input.fleet, input.state.get(fact::kStateUuid)).highest_seqno >= 0;
  return bootstraps || has_cluster_to_join ? crash_loop_report(node) : nullptr;
}

/// Gives validated settings to all members that cannot start with their present ones. Those have no
/// service to lose, and two of them would wait for each other's turn forever.
std::vector<Entry> switch_failing_members(const StepInput& input) {
  const auto* params = std::get_if<ReconfigureParams>(&input.operation.params);
  if (params == nullptr) return {};
  std::vector<Entry> entries;
  for (const NodeState& node : input.fleet.nodes) {
    const bool cannot_start = reports_member_down(node) && (crash_loop_report(node) != nullptr ||
                                                            stuck_error(node, input.now.tick));
    if (cannot_start) entries.emplace_back(Put{{{fact::kNodeSettings.of(node.name), params->to}}});
  }
  return entries;
}

}  // namespace

/// Lets nodes that are coming up finish. One that is online but failing does not hold up the
/// rollout, because the new settings may be its repair. Outdated agents are replaced first, so that
/// this does not happen in the middle of a restart.
Outcome await_nodes(const StepInput& input) {
  for (const NodeState& node : input.fleet.nodes) {
    const bool settled = is_known_serving(input, node) || crash_loop_report(node) != nullptr;
    if (settled && !awaits_agent_upgrade(input, node)) continue;
    auto stall = find_stall(input, node);
    if (!stall) return Wait{"waiting for " + node.name.value};
    // No setting of MariaDB repairs a node that has no Docker.
    if (node.phase != Phase::Online || !node.is_ready(protocol::reconciler::kEngine))
      return Failed{std::move(*stall)};
  }
  return Done{};
}

/// Has the node pull the image and try the settings with its binary, while the member keeps
/// running.
Outcome validate_settings(const StepInput& input) {
  protocol::ServerSettings server = direction_of(input.operation).to;
  Outcome outcome =
      run_task(input, {.kind = protocol::TaskKind::ValidateSettings, .server = std::move(server)},
               kValidateStepTimeout);
  if (std::holds_alternative<Wait>(outcome) && input.elapsed > kFailureTimeout) {
    if (auto error = delivery_error(*input.node, input.now.tick))
      return Failed{std::move(*error).within(input.name.value)};
  }
  // Failing members get the settings out of turn, but only once every validation has passed.
  const bool is_last =
      input.operation.steps[input.operation.current + 1].kind != StepKind::ValidateSettings;
  if (is_last && std::holds_alternative<Done>(outcome)) return Done{switch_failing_members(input)};
  return outcome;
}

/// Changes the configuration file first, so that a restart cannot bring back the old values.
Outcome apply_online(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  if (auto entry = switch_settings(input)) return Record{{std::move(*entry)}};
  if (input.node->arbitrator) return Done{};
  if (auto waiting = await_serving(input)) return *std::move(waiting);
  const auto [from, to] = direction_of(input.operation);
  return run_task(input,
                  {.kind = protocol::TaskKind::ApplySettings, .server = to, .previous = from},
                  kApplyStepTimeout);
}

/// A member that is not running will read the restored values from its configuration file. One that
/// is unreachable may be running, so the ledger must keep saying that it has the new ones.
Outcome restore_online(const StepInput& input) {
  if (input.node != nullptr && input.node->phase != Phase::Online) {
    if (auto stall = find_stall(input, *input.node))
      return block_or_end_rollback(input, *std::move(stall));
    return Wait{describe_node(*input.node)};
  }
  Outcome outcome = apply_online(input);
  if (!std::holds_alternative<Failed>(outcome)) return outcome;
  if (reports_member_down(*input.node)) return Done{};
  return outcome;
}

/// Starts the stopped member with the new settings. Fails once it has exited twice.
Outcome try_settings(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  if (auto entry = switch_settings(input))
    return Record{{std::move(*entry), set_maintenance(input, Maintenance::Starting)}};
  const protocol::Report* failure = find_failed_start(input);
  if (failure == nullptr) return start_member(input);
  return Failed{{Code::Refused,
                 input.name.value + " did not start with the new settings",
                 Reason::SettingsRolledBack,
                 {.cause = "Skep rolls back a change that a member cannot start with.",
                  .evidence = {headline(*failure)},
                  .fix = {"Correct or remove the change in skep.yaml, then run `skep up`."}}}};
}

/// Starts the member with its previous settings. If it fails with those too, the rollback ends
/// anyway, so that the operator can try another change.
Outcome restore_settings(const StepInput& input) {
  if (input.node == nullptr) return Done{};
  if (auto entry = switch_settings(input))
    return Record{{std::move(*entry), set_maintenance(input, Maintenance::Starting)}};
  Outcome outcome = start_member(input);
  if (!std::holds_alternative<Failed>(outcome)) return outcome;
  if (input.elapsed <= kStaleFailureTimeout) return Wait{};
  return Done{{set_maintenance(input, Maintenance::None)}};
}

/// Makes the settings the cluster's own, which new nodes start with. That would also give them to a
/// node that has missed the rollout, out of turn and without a rollback, so such a node fails the
/// step.
Outcome commit_settings(const StepInput& input) {
  const protocol::ServerSettings& settings = direction_of(input.operation).to;
  for (const NodeState& node : input.fleet.nodes) {
    if (node_settings(input.state, node.name) == settings) continue;
    return Failed{{Code::Unavailable,
                   node.name.value + " was added or replaced during the rollout and has missed it",
                   Reason::RolloutIncomplete,
                   {.fix = {"skep up"}}}};
  }
  return Done{{set_cluster_settings(input.state, settings)}};
}

}  // namespace skep::coordinator::operations
