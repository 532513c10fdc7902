// skep disk give: allows a node to erase and use a disk.

#include <algorithm>

#include "common/reasons/storage.h"
#include "common/strings.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/remote/commands.h"
#include "coordinator/remote/inspect.h"
#include "coordinator/ssh/host_output.h"

namespace skep::coordinator {
namespace {

using install::HostDisk;

/// Returns the name by which the agent recognizes the disk, even if its device path changes.
const std::string& disk_identifier(const HostDisk& disk) {
  return disk.serial.empty() ? disk.bus_path : disk.serial;
}

Result<HostDisk> select_disk(const DiskGiveOptions& options, const NodeConfig& node,
                             const std::vector<HostDisk>& disks) {
  const auto found = std::ranges::find_if(
      disks, [&](const HostDisk& disk) { return contains(disk.paths, options.disk); });
  if (found == disks.end()) {
    std::string names;
    for (const HostDisk& disk : disks) names += " " + disk.device;
    return Error{Code::Invalid, options.node + " has no disk " + options.disk +
                                    (names.empty() ? "" : "; its disks are" + names)};
  }
  if (!node.disk.empty() && !contains(found->paths, node.disk)) {
    return Error{Code::Invalid, "skep.yaml sets the disk of " + options.node + " to " + node.disk +
                                    "; change that to " + options.disk + " first"};
  }
  if (!found->eligible) {
    return Error{
        Code::Refused,
        "cannot use a disk that is in use, read-only or smaller than 1 GiB: " + found->description,
        Reason::GivenDiskUnusable};
  }
  if (disk_identifier(*found).empty()) {
    return Error{Code::Unavailable,
                 found->description + ": the disk has no serial number, and the agent on " +
                     options.node + " reports no bus path; run `skep up` to upgrade it"};
  }
  return *found;
}

/// --yes is not enough, because this destroys data.
bool confirm_disk_grant(const DiskGiveOptions& options, const HostDisk& disk,
                        const std::string& phrase) {
  if (!options.serial.empty()) return options.serial == disk_identifier(disk);
  const char* warning =
      disk.serial.empty()
          ? "\nThis disk has no serial number, so Skep will use it only if it is empty."
          : "\nSkep will permanently erase this disk.";
  return prompt_for_phrase(options.node + ": " + sanitize(disk.description) + warning, phrase);
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const DiskGiveOptions& options) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto node, context.node(options.node));
  ASSIGN_OR_RETURN(const auto machine, find_machine(context, options.node));
  ASSIGN_OR_RETURN(const auto disks, list_disks(context, machine));
  ASSIGN_OR_RETURN(const auto disk, select_disk(options, node, disks));
  const std::string& identifier = disk_identifier(disk);
  const std::string phrase = "give " + identifier + " " + format_bytes(disk.size);
  if (!confirm_disk_grant(options, disk, phrase)) {
    return not_confirmed(cluster, "--serial " + identifier, options.serial);
  }
  return run_operation(invocation, context, {.operation = GiveDiskParams{node.name, identifier}});
}

}  // namespace skep::coordinator
