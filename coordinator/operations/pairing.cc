// `skep replica add` and `skep replica remove`: begin and end a pairing on the primary.
//
// A replica is seeded from the archive, and can only follow if its seed has the site's record and
// the pairing's accounts. So the operation waits until the agents have written those, and then has
// them archived. The command writes the pairing file only after that.

#include "coordinator/policy/maintenance/pairing.h"

#include <algorithm>
#include <utility>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/steps/any_member.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/operations/targets.h"

namespace skep::coordinator::operations {
namespace {

/// The agents need a few seconds, unless the writer changes meanwhile.
constexpr Duration kPairingTimeout{120'000};

bool is_pairing_recorded(const ClusterState& state, const Pairing& replica) {
  const Pairing* recorded = find_pairing(state, replica.name);
  return recorded != nullptr && recorded->number == replica.number;
}

bool has_acknowledged_pairing(const NodeState& node, const Pairing& replica) {
  const auto& sent = node.spec.sent;
  return sent && sent->site && node.spec.acked_generation >= node.spec.assign.generation &&
         std::ranges::count(sent->site->paired, replica.number, &protocol::PairedSite::number) > 0;
}

bool reports_pairing(const protocol::SiteStatus& status, const Pairing& replica) {
  return status.role == protocol::SiteRole::Primary &&
         std::ranges::count(status.replicas, replica.number, &protocol::ReplicaReport::number) > 0;
}

/// A node that does not know of the pairing would never close its member.
Result<void> require_nodes_for_pairing(const PolicyInput& input) {
  RETURN_IF_ERROR(rolling_order(input, {}));  // Refuses a paused node.
  for (const NodeState& node : input.fleet.nodes) {
    if (node.phase == Phase::Online || is_detached(input.state, node.name)) continue;
    return refusal(Reason::NodeUnreachable,
                   node.name.value + " is unreachable. Nothing was changed",
                   {.cause = "Every node has to learn of the pairing.",
                    .fix = {"skep up  # starts the machine if it is off"}});
  }
  return {};
}

}  // namespace

Result<Plan> plan(const PolicyInput& input, const AddReplicaParams& params) {
  const Pairing& replica = params.replica;
  RETURN_IF_ERROR(require_running_cluster(input));
  RETURN_IF_ERROR(check_can_pair(input.config, input.state,
                                 current_site_status(input.fleet, input.now.tick), replica));
  if (!input.config.site_secrets.passwords.contains(replica.number))
    return Error{Code::Invalid, "the password of the pairing has not been stored"};
  RETURN_IF_ERROR(require_nodes_for_pairing(input));
  const NodeId writer = current_writer(input.fleet, input.now.tick).value_or(NodeId{});
  return Plan{.title = "Add the replica " + replica.name,
              .steps = {{StepKind::PairSite}, {StepKind::ArchivePairing, writer}}};
}

/// No pairing file exists yet, so no replica will ever use the pairing. If it were promotable, it
/// would still keep the primary closed after an outage.
Result<Steps> unwind(const PolicyInput& input, const Operation& /*operation*/,
                     const AddReplicaParams& params) {
  if (!is_pairing_recorded(input.state, params.replica)) return Steps{};
  return Steps{{StepKind::UnpairSite}};
}

Result<Plan> plan(const PolicyInput& input, const RemoveReplicaParams& params) {
  RETURN_IF_ERROR(require_running_cluster(input));
  RETURN_IF_ERROR(require_primary_site(input, "remove a replica"));
  if (find_pairing(input.state, params.name) == nullptr)
    return Error{
        Code::Invalid, "the cluster has no such replica", Reason::None, {.fix = {"skep status"}}};
  return Plan{.title = "Remove the replica " + params.name, .steps = {{StepKind::UnpairSite}}};
}

/// Records the pairing, and waits until every node knows it and the database has it.
Outcome pair_site(const StepInput& input) {
  const Pairing& replica = std::get<AddReplicaParams>(input.operation.params).replica;
  if (!has_step_begun(input)) return Record{{Put{record_pairing(input.state, replica)}}};
  if (stays_down(input)) return Blocked{require_running_cluster(input).error()};
  for (const NodeState& node : input.fleet.nodes) {
    if (is_detached(input.state, node.name) || has_acknowledged_pairing(node, replica)) continue;
    if (auto stall = find_stall(input, node)) return Blocked{*std::move(stall)};
    return Wait{"waiting for " + node.name.value};
  }
  const auto status = current_site_status(input.fleet, input.now.tick);
  if (status && reports_pairing(*status, replica)) return Done{};
  if (input.elapsed <= kPairingTimeout) return Wait{"creating the replica's account"};
  Error error{Code::TimedOut,
              "the agents have not taken up the pairing",
              Reason::AwaitingPairing,
              {.fix = {"skep why"}}};
  if (status && !status->error.empty()) error.explanation.evidence.push_back(status->error);
  return Blocked{std::move(error)};
}

/// Has the backup service archive all transactions so far.
Outcome archive_pairing(const StepInput& input) {
  protocol::TaskSpec task{.kind = protocol::TaskKind::BackupJob};
  task.job = protocol::BackupJobRequest{.kind = protocol::BackupJobKind::Flush};
  return run_on_any_member(input, std::move(task));
}

/// Takes the pairing out of the specs. The writer's agent then drops its account.
Outcome unpair_site(const StepInput& input) {
  const OperationParams& params = input.operation.params;
  const auto* added = std::get_if<AddReplicaParams>(&params);
  const std::string& name =
      added != nullptr ? added->replica.name : std::get<RemoveReplicaParams>(params).name;
  return Done{{Put{record_unpairing(input.state, name)}}};
}

}  // namespace skep::coordinator::operations
