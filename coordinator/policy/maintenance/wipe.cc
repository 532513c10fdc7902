#include "coordinator/policy/maintenance/wipe.h"

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/storage.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/model/view/condition_table.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/recovery/resync.h"
#include "protocol/spec/capacity.h"

namespace skep::coordinator {

namespace {

/// A healthy archive is seconds behind.
constexpr Duration kMaxLagForWipe{120'000};

bool is_archive_behind(const NodeState& node) {
  if (!node.health || !node.health->backup) return false;
  const protocol::BackupStatus& status = *node.health->backup;
  const auto stops_archive = [](const protocol::BackupProblem& problem) {
    return problem.failures > 1 && (problem.activity == protocol::BackupActivity::Repository ||
                                    problem.activity == protocol::BackupActivity::Archive);
  };
  return status.archive_lag > kMaxLagForWipe ||
         (status.is_backup_node && std::ranges::any_of(status.problems, stops_archive));
}

}  // namespace

Result<void> check_data_will_fit(const protocol::DiskSpec& disk, const NodeState& node) {
  if (node.arbitrator || !node.health) return {};
  const auto size_of = [&](const char* volume) {
    const auto found = node.health->volumes.find(volume);
    return found == node.health->volumes.end() ? 0 : found->second.size.count;
  };
  const ReconcilerStatus* partition = node.reconciler(protocol::reconciler::kPartition);
  // The size of a thin pool is not reported, so that of the disk is unknown.
  if (partition == nullptr || size_of("mysql") == 0 ||
      disk.storage_driver == protocol::StorageDriver::DeviceMapper) {
    return {};
  }
  const bool is_shared = partition->report.findings.partition.layout == protocol::Layout::Plain;
  const Bytes whole{size_of("mysql") + (is_shared ? 0 : size_of("docker"))};
  const Bytes volume = protocol::divide_disk(disk, whole).mysql;
  const Bytes needed{data_size(node).count + volume.count / 10};
  if (needed <= volume) return {};
  return refusal(
      Reason::CannotEncryptDisk,
      "the data of " + node.name.value + " would not fit on its encrypted disk",
      {.cause = "The disk is divided again, and a tenth of the mysql volume must stay free.",
       .evidence = {format_bytes(data_size(node)) + " of data, for a volume of " +
                    format_bytes(volume)},
       .fix = {"Enlarge the disk, or change disks.docker and disks.mysql."}});
}

Result<void> check_has_not_diverged(const ClusterState& state, const NodeId& node) {
  for (const ConditionAge& condition : state.get(fact::kConditionAges)) {
    if (condition.node == node && has_trait(condition.reason, Trait::UniqueRows))
      return unique_rows_refusal(node, condition.reason);
  }
  return {};
}

Result<void> check_can_wipe(const PolicyInput& input, const NodeState& node) {
  const std::string& name = node.name.value;
  const auto refuse = [&](const std::string& obstacle, std::vector<std::string> fix) {
    return refusal(Reason::CannotEncryptDisk,
                   "cannot encrypt the disk of " + name + ": " + obstacle,
                   {.cause = "The disk is erased first, and then filled from the other nodes.",
                    .fix = std::move(fix)});
  };
  const std::string replace = "skep replace " + name + "  # its new machine gets an encrypted disk";
  const auto& nodes = input.fleet.nodes;
  if (!node.arbitrator && std::ranges::count(nodes, false, &NodeState::arbitrator) < 2)
    return refuse("it has the only copy of the data", {replace});
  if (node.server && count_servers(nodes) < 3)
    return refuse("the swarm cannot do without it in a cluster of two", {replace});
  if (node.health && !node.health->set_aside.empty()) {
    return refuse("it holds data that was set aside",
                  {"skep set-aside list  # export what you need, then delete it"});
  }
  if (const std::string& tables = input.state.get(fact::kDifferingTables); !tables.empty())
    return refuse("members hold different data in " + tables, {"skep why"});
  // A member that gets a full copy starts without binlogs.
  if (std::ranges::any_of(nodes, is_archive_behind))
    return refuse("it may have binlogs that are not archived yet", {"skep why"});
  for (const NodeState& other : nodes) {
    if (&other == &node) continue;
    const std::string why = "skep why " + other.name.value;
    if (!is_known_serving(input, other)) return refuse(other.name.value + " is not serving", {why});
    if (input.state.has(fact::kCorruptTable.of(other.name)))
      return refuse(other.name.value + " has corrupt data", {why});
  }
  return {};
}

}  // namespace skep::coordinator
