// `skep restore`: replaces the data of all members with a backup (policy/recovery/restore.h).
//
// The order of the steps puts all slow or doubtful work before the one that cannot be undone:
// 1. StageRestore builds the copy on one node, the *staging node*, while the cluster keeps serving.
// 2. DrainCluster and FlushArchive shut the clients out, and then archive their last transactions,
//    so that a later restore can return to the present data.
// 3. CommitRestore, the *switch*, makes the copy the cluster's data.
// 4. StartRestored bootstraps from it, and ReapplyAccounts brings its users up to date.
//    JoinRestored waits until the other members have copied it.
//
// The old data is normally set aside. With --discard-old-data, the staging node deletes its own
// before staging, and the others theirs after the copy has started. The invariant is that some
// member has the old data until the restored data has served.
//
// A replica is *seeded* by a restore from its primary's repository. The switch then also records
// the pairing. Its accounts are the primary's, so none are applied.
//
// `skep import --seed` has *received* its copy before the operation starts. StageRestore then only
// waits until the node has taken that.

#include "coordinator/policy/recovery/restore.h"

#include <algorithm>
#include <tuple>

#include "common/explanation.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/maintenance/pairing.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/recovery/resync.h"
#include "coordinator/policy/spec/server_settings.h"

namespace skep::coordinator::operations {
namespace {

/// Returns the node on which to stage the copy, or null. It will bootstrap the cluster, so it must
/// be one that stays. A working volume and Docker matter most. The writer is spared the load.
const NodeState* choose_staging_node(const PolicyInput& input,
                                     const std::optional<NodeId>& writer) {
  const auto rank = [&](const NodeState& node) {
    const ReconcilerStatus* volume = node.reconciler(protocol::reconciler::kRestore);
    return std::tuple(volume != nullptr && volume->ready_generation > 0,
                      node.health->engine_responsive, !is_excluded(input.state, node.name),
                      node.name != writer);
  };
  const NodeState* best = nullptr;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.arbitrator || node.phase != Phase::Online || !node.health) continue;
    if (is_detached(input.state, node.name) || is_retiring(input.state, node.name)) continue;
    if (best == nullptr || rank(node) > rank(*best)) best = &node;
  }
  return best;
}

/// Returns the other data nodes, in the order in which they give up their old data. The last one is
/// the fallback, so it must be serving. It also archives the last transactions, so it is the writer
/// if possible.
std::vector<NodeId> discard_order(const PolicyInput& input, const NodeId& staging,
                                  const std::optional<NodeId>& writer) {
  std::vector<NodeId> order;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.name != staging && !node.arbitrator) order.push_back(node.name);
  }
  std::ranges::stable_sort(order, {}, [&](const NodeId& name) {
    return std::pair(is_known_serving(input, *input.fleet.find(name)), name == writer);
  });
  return order;
}

/// Another member must keep the old data until the copy serves, and must be known to have all of
/// it.
Result<void> check_can_discard(const PolicyInput& input, const RestoreParams& params,
                               const std::vector<NodeId>& order) {
  if (const std::string& tables = input.state.get(fact::kDifferingTables); !tables.empty()) {
    return refusal(
        Reason::DataDiffers, "members hold different data in " + tables + ". Nothing was changed",
        {.cause = "A backup has the rows of one member, so --discard-old-data would "
                  "delete the only copy of the others.",
         .fix = {"Repair the difference as `skep why` says, then run `skep backup create`.",
                 "skep acknowledge  # or give up those rows"}});
  }
  const bool has_fallback = require_running_cluster(input) && !order.empty() &&
                            is_known_serving(input, *input.fleet.find(order.back()));
  if (!has_fallback || current_operation(input.state) != nullptr) {
    return refusal(
        Reason::NodeCannotBeSpared,
        "--discard-old-data needs two data nodes that serve, and no other operation. Nothing was "
        "changed",
        {.fix = {"skep status", "Or enlarge the mysql volume, or restore into a new cluster.",
                 "Or give up all present data first, with `skep down --wipe-data`."}});
  }
  for (const NodeState& node : input.fleet.nodes) {
    if (!node.arbitrator) RETURN_IF_ERROR(check_space_for_copy(node, params.data_size, true));
  }
  return {};
}

/// A closed primary may be restored, since its data can be the reason. A replica is only seeded.
Result<void> check_site_allows_restore(const PolicyInput& input, const RestoreParams& params) {
  if (!params.seed) return require_primary_site(input.state, std::nullopt, "restore a backup");
  const SiteSecrets& secrets = input.config.site_secrets;
  if (!secrets.passwords.contains(params.seed->number) || secrets.seed_repository.location.empty())
    return Error{Code::Invalid, "the secrets of the pairing file have not been stored"};
  return check_can_seed(input.config, input.state, current_site_status(input.fleet, input.now.tick),
                        *params.seed);
}

std::string restore_title(const RestoreParams& params) {
  if (params.seed) return "Seed from " + params.seed->primary.name;
  if (params.received) return "Start from the files of " + params.received->source;
  return "Restore backup " + params.target.backup;
}

}  // namespace

Result<Plan> plan(const PolicyInput& input, const RestoreParams& params) {
  using enum StepKind;
  if (is_down_in_progress(input.state)) {
    return refusal(Reason::ClusterStopped, "`skep down` is unfinished. Nothing was changed",
                   {.fix = {"skep down"}});
  }
  RETURN_IF_ERROR(check_site_allows_restore(input, params));
  if (params.received && (params.discards || params.seed))
    return Error{Code::Invalid, "a received copy neither discards data nor seeds a replica"};
  const auto writer = current_writer(input.fleet, input.now.tick);
  const NodeState* staging = params.received ? input.fleet.find(params.received->node)
                                             : choose_staging_node(input, writer);
  if (staging == nullptr) {
    return refusal(Reason::NodeUnreachable, "no data node is reachable. Nothing was changed",
                   {.fix = {"skep up  # starts machines that are off"}});
  }
  const NodeId& source = staging->name;

  // A restore may be the only way out of another operation, such as an upgrade that cannot finish.
  Plan result{.title = restore_title(params),
              .steps = {{CheckRestore, source}},
              .is_repair = unfinished_restore(input.state) == nullptr};
  if (node_settings(input.state, source) != restored_settings(input.state, params))
    append_steps(result.steps, source, {ValidateSettings});
  std::vector<NodeId> discarding;
  if (params.discards) {
    discarding = discard_order(input, source, writer);
    RETURN_IF_ERROR(check_can_discard(input, params, discarding));
    append_steps(result.steps, source, {Reserve, Drain, Stop, DiscardData});
  }
  append_steps(result.steps, source, {StageRestore});
  const NodeId last_writer = params.discards ? discarding.back() : writer.value_or(source);
  append_steps(result.steps, last_writer, {DrainCluster});
  if (!params.received || input.config.backup.enabled)
    append_steps(result.steps, last_writer, {FlushArchive});
  append_steps(result.steps, source, {CommitRestore, StartRestored});
  const bool manages_accounts =
      input.config.accounts.spec != protocol::AccountsSpec{} || input.state.has(fact::kHasAccounts);
  if (manages_accounts && !params.seed) append_steps(result.steps, source, {ReapplyAccounts});
  for (const NodeId& node : discarding) result.steps.push_back({DiscardReplaced, node});
  if (input.fleet.nodes.size() > 1) result.steps.push_back({JoinRestored});
  return result;
}

/// Before the switch, the agent deletes the staged copy. After it nothing can be undone, but a
/// blocked restore must be able to end, so that another one can start.
Result<Steps> unwind(const PolicyInput& /*input*/, const Operation& operation,
                     const RestoreParams&) {
  if (!has_switched_data(operation.steps) || operation.obstacle) return Steps{};
  return refusal(Reason::OperationIrreversible,
                 "the restore cannot be aborted: the cluster has switched to the restored data",
                 {.fix = {"skep operation resume",
                          "skep restore --to-time TIME  # afterwards, to go to another point"}});
}

}  // namespace skep::coordinator::operations
