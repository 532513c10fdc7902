// skep disk give NODE DISK: a person gives a disk that is not empty; the next `up` takes it.

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/reason.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/remote.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/json_output.h"
#include "coordinator/policy/plan_disk.h"
#include "coordinator/ssh/host_output.h"

namespace skep::coordinator {
namespace {

using install::HostDisk;

constexpr const char* kNothingChanged = "; nothing was changed";

/// As the node will know it again.
const std::string& disk_identifier(const HostDisk& disk) {
  return disk.serial.empty() ? disk.bus_path : disk.serial;
}

/// As the node's own agent sees them: what is given here must be what it takes.
Result<std::vector<HostDisk>> list_disks(const ClusterContext& context, const Machine& machine) {
  const auto result = run_script(context, machine, "exec /opt/skep/bin/skep-agent disks");
  if (!result) return result.error();
  if (result->status != 0) {
    return Error{Code::Unavailable, machine.node.value +
                                        " has no agent of this build, which would tell its disks: "
                                        "skep up brings it, and says what it refuses"};
  }
  return install::parse_host_disks(result->out);
}

Result<HostDisk> select_disk(const DiskGiveOptions& options, const NodeConfig& node,
                          const std::vector<HostDisk>& disks) {
  if (!node.disk.empty() && node.disk != options.disk) {
    return Error{Code::Invalid, "the YAML names " + node.disk + " for " + options.node +
                                    ", and no other is taken there: write " + options.disk +
                                    " as its disk first"};
  }
  const auto found = std::ranges::find(disks, options.disk, &HostDisk::device);
  if (found == disks.end()) {
    std::string names;
    for (const HostDisk& disk : disks) names += " " + disk.device;
    return Error{Code::Invalid, options.node + " has no disk " + options.disk +
                                    (names.empty() ? ", nor any other" : "; it has" + names)};
  }
  if (!found->eligible) {
    return Error{
        Code::Refused,
        found->description + ": a disk in use, read-only or under 1 GiB is never taken" + kNothingChanged,
        Reason::GivenDiskUnusable};
  }
  if (disk_identifier(*found).empty()) {
    return Error{Code::Unavailable, found->description + ": it has no serial, and the agent of " +
                                        options.node +
                                        " is of an older build, which tells no place: skep up "
                                        "brings another"};
  }
  return *found;
}

/// Data goes only with a sentence of its own, or its own explicit flag: --yes is not enough.
bool confirm_disk_grant(const DiskGiveOptions& options, const HostDisk& disk, const std::string& phrase) {
  if (!options.serial.empty()) return options.serial == disk_identifier(disk);
  const char* warning =
      disk.serial.empty()
          ? "\nIt has no serial, only its place: `skep up` will take it if it is empty."
          : "\n`skep up` will write over it, and what it holds is gone for good.";
  return prompt_for_phrase(options.node + " has  " + sanitize(disk.description) + warning, phrase);
}

Result<void> record_disk_grant(const DiskGiveOptions& options, const ClusterContext& context,
                        const HostDisk& disk) {
  auto ledger = open_ledger(context);
  if (!ledger) return std::move(ledger).error();
  const NodeId node(options.node);
  const Utc now = SystemClock().now().utc;
  if (auto given = grant_disk(**ledger, node, disk_identifier(disk), now); !given) return given;
  return (*ledger)->record({.at = now,
                            .node = node,
                            .kind = EventKind::DiskGranted,
                            .message = "by a person: " + disk.description});
}

}  // namespace

int run_command(const Invocation& invocation, const DiskGiveOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  const auto node = context.node(options.node);
  if (!node) return fail(invocation, cluster, node.error());
  const auto machine = find_machine(context, options.node);
  if (!machine) return fail(invocation, cluster, machine.error());
  const auto disks = list_disks(context, *machine);
  if (!disks) return fail(invocation, cluster, disks.error());
  const auto disk = select_disk(options, *node, *disks);
  if (!disk) return fail(invocation, cluster, disk.error());
  const std::string& identifier = disk_identifier(*disk);
  const std::string phrase = "give " + identifier + " " + format_bytes(disk->size);
  if (!confirm_disk_grant(options, *disk, phrase)) {
    return refuse(invocation, cluster, Reason::ConfirmationRequired,
                  "the disk stays as it is: giving it wants the sentence \"" + phrase +
                      "\" typed, or --serial " + identifier + kNothingChanged);
  }
  auto acquired = acquire_lock(invocation, context);
  if (const int* status = std::get_if<int>(&acquired)) return *status;
  if (auto written = record_disk_grant(options, context, *disk); !written) {
    return fail(invocation, cluster, written.error());
  }
  if (invocation.json) {
    Json document = json_envelope(invocation.command, cluster, SystemClock().now().utc);
    document["node"] = options.node;
    document["disk"] = disk->device;
    document["serial"] = identifier;
    document["size_bytes"] = disk->size.count;
    print_json(document);
  } else {
    const bool by_slot = disk->serial.empty();
    print(options.node + " may take " + disk->device + (by_slot ? ", at " : ", serial ") +
          sanitize(identifier) + ", " + format_bytes(disk->size) +
          (by_slot ? ", if it is empty" : ", whatever it holds") +
          "; nothing was written yet\nnext  skep up\n");
  }
  return 0;
}

}  // namespace skep::coordinator
