#include "coordinator/policy/recovery/resync.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/galera.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/preconditions.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/maintenance/permit.h"
#include "protocol/reconciler_names.h"

namespace skep::coordinator {
namespace {

/// The share of the volume that must remain free. Below it, health checks warn.
constexpr std::uint64_t kResyncReservePercent = 15;

const ResyncParams* current_resync(const ClusterState& state) {
  const Operation* operation = current_operation(state);
  return operation == nullptr ? nullptr : std::get_if<ResyncParams>(&operation->params);
}

}  // namespace

bool is_known_to_differ(const NodeView& node) {
  return node.data_differs ||
         std::ranges::any_of(node.verdict.conditions, [](const ActiveCondition& condition) {
           return condition.reason == Reason::AccountsDiffer ||
                  condition.reason == Reason::DataFileDeleted ||
                  condition.reason == Reason::SchemasDiffer;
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
    if (!node.health || node.condition == NodeCondition::Lost ||
        std::ranges::count(nodes, node.name) == 0)
      continue;
    for (const ActiveCondition& condition : node.verdict.conditions) {
      if (condition.reason == Reason::DataDiffers || condition.reason == Reason::SchemasDiffer ||
          condition.reason == Reason::AccountsDiffer)
        return unique_rows_refusal(node.name, condition.reason);
    }
  }
  return {};
}

Result<NodeId> choose_resync_donor(const View& view, const NodeId& node) {
  std::vector<NodeId> differing;
  NodeId donor;
  for (const NodeView& other : view.nodes) {
    if (is_known_to_differ(other)) {
      differing.push_back(other.name);
    } else if (other.name != node && !other.arbitrator && serves_clients(other)) {
      // Donating is a burden that the writer should be spared.
      if (donor.empty() || donor == view.writer) donor = other.name;
    }
  }
  if (!donor.empty() && (differing.empty() || std::ranges::count(differing, node) > 0))
    return donor;
  if (differing.empty()) {
    return refusal(Reason::NoResyncDonor, "no other member is serving, so there is no data to copy",
                   {.fix = {"skep status"}});
  }
  return refusal(Reason::NoResyncDonor, "Skep cannot tell which member has the right data",
                 {.evidence = {"known to differ: " + join_names(differing)},
                  .fix = {"skep verify --data  # shows the differences",
                          "skep resync " + configured_name(node).value + " --from DONOR"}});
}

Result<void> check_resync_space(const NodeState& node, const NodeState& donor) {
  if (!node.health || !donor.health || !node.health->volumes.contains("mysql")) return {};
  const auto [size, used] = node.health->volumes.at("mysql");
  const Bytes available{size.count - std::min(size, used).count};
  const Bytes needed{data_size(donor).count + size.count / 100 * kResyncReservePercent};
  if (available >= needed) return {};
  const std::string name = configured_name(node.name).value;
  return refusal(
      Reason::NoSpaceToSetAside, name + " has no space for a new copy next to its old data",
      {.evidence = {fmt::format("{} MiB free, {} MiB needed", available.count >> 20U,
                                needed.count >> 20U)},
       .fix = {"skep set-aside list " + name + "  # delete copies that you no longer need",
               "Or enlarge the mysql volume (see `disks` in `man skep.yaml`)."}});
}

NodeId required_donor(const ClusterState& state, const NodeId& node) {
  const ResyncParams* resync = current_resync(state);
  // After a new bootstrap, the donor may have to wait for this member to join first.
  const bool required = resync != nullptr && resync->node == node &&
                        state.get(fact::kMaintenance.of(node)) >= Maintenance::Stopped &&
                        state.get(fact::kResyncEpoch) == state.get(fact::kEpoch);
  return required ? resync->donor : NodeId{};
}

bool is_seen_by_resync_donor(const PolicyInput& input, const NodeState& member) {
  const ResyncParams* resync = current_resync(input.state);
  if (resync == nullptr || member.phase != Phase::Online) return false;
  const ReconcilerStatus* galera = member.reconciler(protocol::reconciler::kGalera);
  if (galera == nullptr || galera->report.reason != Reason::AgentLockedOut) return false;
  const NodeState* donor = input.fleet.find(resync->donor);
  if (donor == nullptr || !is_known_serving(input, *donor)) return false;
  const auto expected = std::ranges::count_if(input.fleet.nodes, [&](const NodeState& node) {
    return node.name != resync->node || (node.health && node.health->galera.container_running);
  });
  return donor->health->galera.size >= expected;
}

}  // namespace skep::coordinator
