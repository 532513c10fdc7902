// Whose data may replace a member's, and what must not happen to a member that differs?
//
// Galera does not notice if members hold different rows, until a write set fails on one of them.
// Skep's own comparisons can, but they do not show which member is right. So a member that is known
// to differ is neither destroyed, nor made the writer, nor chosen as a donor (the source of a full
// copy, or SST) without the operator. `skep resync` repairs it with an SST from one chosen donor.

#include "coordinator/policy/recovery/resync.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/clients.h"
#include "common/reasons/galera.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "coordinator/model/view/condition_table.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/maintenance/permit.h"
#include "protocol/reconciler_names.h"

namespace skep::coordinator {
namespace {

const ResyncParams* current_resync(const ClusterState& state) {
  const Operation* operation = current_operation(state);
  return operation == nullptr ? nullptr : std::get_if<ResyncParams>(&operation->params);
}

}  // namespace

bool is_known_to_differ(const NodeView& node) {
  return node.data_differs ||
         std::ranges::any_of(node.verdict.conditions, [](const ActiveCondition& condition) {
           return has_trait(condition.reason, Trait::UnfitDonor);
         });
}

Error unique_rows_refusal(const NodeId& node, ReasonCode difference) {
  const std::string name = configured_name(node).value;
  Explanation explanation{
      .fix = {"skep why " + name, "skep resync " + name + "  # sets its data aside first"}};
  if (difference == Reason::DataDiffers)
    explanation.fix.emplace_back(
        "skep acknowledge  # deletes nothing, but lets you destroy it with those rows");
  return refusal(difference,
                 name + " differs from the other members, and may have the only copy of some rows",
                 explanation);
}

Result<void> check_no_unique_rows(const View& view, const std::vector<NodeId>& nodes) {
  for (const NodeView& node : view.nodes) {
    // The rows of a lost machine cannot be saved, so they must not block its replacement.
    const bool is_reachable = node.health && node.condition != NodeCondition::Lost;
    if (!is_reachable || std::ranges::count(nodes, node.name) == 0) continue;
    for (const ActiveCondition& condition : node.verdict.conditions) {
      if (has_trait(condition.reason, Trait::UniqueRows))
        return unique_rows_refusal(node.name, condition.reason);
    }
  }
  return {};
}

Result<NodeId> avoid_differing_writer(const View& view, const NodeId& requested) {
  std::vector<NodeId> differing;
  NodeId alternative;
  for (const NodeView& node : view.nodes) {
    // Without a request, the operation could choose any member but the present writer.
    const bool could_be_chosen =
        requested.empty() ? node.name != view.writer : node.name == requested;
    if (!could_be_chosen) continue;
    if (is_known_to_differ(node)) {
      differing.push_back(node.name);
    } else if (alternative.empty() && !node.arbitrator && serves_clients(node)) {
      alternative = node.name;
    }
  }
  if (differing.empty()) return requested;
  if (!alternative.empty()) return alternative;
  return refusal(Reason::CannotBeWriter,
                 "a member whose data differs cannot become the writer. Nothing was changed",
                 {.evidence = {"known to differ: " + join_names(differing)},
                  .fix = {"skep why " + differing.front().value}});
}

std::tuple<bool, bool, bool> donor_drawbacks(const std::optional<protocol::Health>& health,
                                             bool is_writer) {
  if (!health || !health->backup) return {false, is_writer, false};
  const auto& job = health->backup->job;
  return {job && job->kind == protocol::BackupJobKind::Create, is_writer,
          health->backup->is_backup_node};
}

Result<NodeId> choose_resync_donor(const View& view, const NodeId& node) {
  std::vector<NodeId> differing;
  NodeId donor;
  const auto drawbacks = [&](const NodeView& each) {
    return donor_drawbacks(each.health, each.name == view.writer);
  };
  for (const NodeView& other : view.nodes) {
    if (is_known_to_differ(other)) {
      differing.push_back(other.name);
    } else if (other.name != node && !other.arbitrator && serves_clients(other)) {
      if (donor.empty() || drawbacks(other) < drawbacks(*find_node(view, donor)))
        donor = other.name;
    }
  }
  // If only other members differ, the operator may have decided that those are right. A copy from
  // our choice would then give `node` the same wrong data again.
  const bool is_direction_clear = differing.empty() || std::ranges::count(differing, node) > 0;
  if (!donor.empty() && is_direction_clear) return donor;
  if (differing.empty()) {
    return refusal(Reason::NoResyncDonor, "no other member is serving, so there is no data to copy",
                   {.fix = {"skep status"}});
  }
  return refusal(Reason::NoResyncDonor, "Skep cannot tell which member has the right data",
                 {.evidence = {"known to differ: " + join_names(differing)},
                  .fix = {"skep verify --data  # shows the differences",
                          "skep resync " + configured_name(node).value + " --from DONOR"}});
}

Result<void> check_space_for_copy(const NodeState& node, Bytes copy, bool discards,
                                  std::uint64_t reserve_percent) {
  if (!node.health || !node.health->volumes.contains("mysql")) return {};
  const protocol::Volume& volume = node.health->volumes.at("mysql");
  const std::uint64_t available = volume.available().count + (discards ? data_size(node).count : 0);
  const std::uint64_t needed = copy.count + volume.size.count / 100 * reserve_percent;
  if (volume.size.count == 0 || available >= needed) return {};
  const std::string name = configured_name(node.name).value;
  Error error = refusal(
      Reason::NoSpaceToSetAside,
      name + " has no space for a new copy" +
          (discards ? ", even without its old data" : " next to its old data"),
      {.evidence = {fmt::format("{} MiB free, {} MiB needed", available >> 20U, needed >> 20U)},
       .fix = {"skep set-aside list " + name + "  # delete copies that you no longer need",
               "Or enlarge the mysql volume (see `disks` in `man skep.yaml`)."}});
  if (!discards)
    error.explanation.fix.emplace_back("Or give up the old data, with --discard-old-data.");
  return error;
}

Result<void> check_resync_space(const NodeState& node, const NodeState& donor, bool discards) {
  return donor.health ? check_space_for_copy(node, data_size(donor), discards) : Result<void>{};
}

NodeId required_donor(const ClusterState& state, const NodeId& node) {
  const ResyncParams* resync = current_resync(state);
  if (resync == nullptr || resync->node != node) return {};
  // Galera would otherwise pick any donor, including one with the data that is being replaced.
  const bool has_been_stopped = state.get(fact::kMaintenance.of(node)) >= Maintenance::Stopped;
  // After a new bootstrap, the donor may have to wait for this member to join first.
  const bool is_same_epoch = state.get(fact::kResyncEpoch) == state.get(fact::kEpoch);
  return has_been_stopped && is_same_epoch ? resync->donor : NodeId{};
}

bool is_seen_by_resync_donor(const PolicyInput& input, const NodeState& member) {
  const ResyncParams* resync = current_resync(input.state);
  if (resync == nullptr || member.phase != Phase::Online) return false;
  const ReconcilerStatus* galera = member.reconciler(protocol::reconciler::kGalera);
  if (galera == nullptr || galera->report.reason != Reason::AgentLockedOut) return false;
  const NodeState* donor = input.fleet.find(resync->donor);
  if (donor == nullptr || !is_known_serving(input, *donor)) return false;
  // The donor reports only the size of its view. That proves that `member` is in it only if every
  // node is, apart from the resynced one while it is stopped.
  const auto expected = std::ranges::count_if(input.fleet.nodes, [&](const NodeState& node) {
    return node.name != resync->node || (node.health && node.health->galera.container_running);
  });
  return donor->health->galera.size >= expected;
}

}  // namespace skep::coordinator
