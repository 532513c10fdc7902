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
#include "coordinator/ssh/answers.h"

namespace skep::coordinator {
namespace {

using install::HostDisk;

constexpr const char* kNothing = "; nothing was changed";

/// As the node will know it again.
const std::string& known_by(const HostDisk& disk) {
  return disk.serial.empty() ? disk.place : disk.serial;
}

/// As the node's own agent sees them: what is given here must be what it takes.
Result<std::vector<HostDisk>> disks_of(const ClusterContext& context, const Machine& machine) {
  const auto ended = run_script(context, machine, "exec /opt/skep/bin/skep-agent disks");
  if (!ended) return ended.error();
  if (ended->status != 0) {
    return Error{Code::Unavailable, machine.node.value +
                                        " has no agent of this build, which would tell its disks: "
                                        "skep up brings it, and says what it refuses"};
  }
  return install::read_disks(ended->out);
}

Result<HostDisk> the_disk(const DiskGiveOptions& options, const NodeConfig& node,
                          const std::vector<HostDisk>& disks) {
  if (!node.disk.empty() && node.disk != options.disk) {
    return Error{Code::Invalid, "the YAML names " + node.disk + " for " + options.node +
                                    ", and no other is taken there: write " + options.disk +
                                    " as its disk first"};
  }
  const auto found = std::ranges::find(disks, options.disk, &HostDisk::device);
  if (found == disks.end()) {
    std::string names;
    for (const HostDisk& one : disks) names += " " + one.device;
    return Error{Code::Invalid, options.node + " has no disk " + options.disk +
                                    (names.empty() ? ", nor any other" : "; it has" + names)};
  }
  if (!found->may_be_given) {
    return Error{
        Code::Refused,
        found->words + ": a disk in use, read-only or under 1 GiB is never taken" + kNothing,
        Reason::GivenDiskUnusable};
  }
  if (known_by(*found).empty()) {
    return Error{Code::Unavailable, found->words + ": it has no serial, and the agent of " +
                                        options.node +
                                        " is of an older build, which tells no place: skep up "
                                        "brings another"};
  }
  return *found;
}

/// Data goes only with a sentence of its own, or its own explicit flag: --yes is not enough.
bool gives(const DiskGiveOptions& options, const HostDisk& disk, const std::string& sentence) {
  if (!options.serial.empty()) return options.serial == known_by(disk);
  const char* means =
      disk.serial.empty()
          ? "\nIt has no serial, only its place: `skep up` will take it if it is empty."
          : "\n`skep up` will write over it, and what it holds is gone for good.";
  return typed(options.node + " has  " + clean(disk.words) + means, sentence);
}

Result<void> write_down(const DiskGiveOptions& options, const ClusterContext& context,
                        const HostDisk& disk) {
  auto ledger = open_ledger(context);
  if (!ledger) return std::move(ledger).error();
  const NodeId node(options.node);
  const Utc now = SystemClock().now().utc;
  if (auto given = give_disk(**ledger, node, known_by(disk), now); !given) return given;
  return (*ledger)->record({.at = now,
                            .node = node,
                            .kind = EventKind::DiskGranted,
                            .words = "by a person: " + disk.words});
}

}  // namespace

int run_command(const Invocation& invocation, const DiskGiveOptions& options) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  const std::string& cluster = context.config.cluster;
  const auto node = context.node(options.node);
  if (!node) return fail(invocation, cluster, node.error());
  const auto machine = find_machine(context, options.node);
  if (!machine) return fail(invocation, cluster, machine.error());
  const auto disks = disks_of(context, *machine);
  if (!disks) return fail(invocation, cluster, disks.error());
  const auto disk = the_disk(options, *node, *disks);
  if (!disk) return fail(invocation, cluster, disk.error());
  const std::string& known = known_by(*disk);
  const std::string sentence = "give " + known + " " + words(disk->size);
  if (!gives(options, *disk, sentence)) {
    return refuse(invocation, cluster, Reason::ConfirmationRequired,
                  "the disk stays as it is: giving it wants the sentence \"" + sentence +
                      "\" typed, or --serial " + known + kNothing);
  }
  auto taken = take_seat(invocation, context);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  if (auto written = write_down(options, context, *disk); !written) {
    return fail(invocation, cluster, written.error());
  }
  if (invocation.json) {
    Json document = json_envelope(invocation.command, cluster, SystemClock().now().utc);
    document["node"] = options.node;
    document["disk"] = disk->device;
    document["serial"] = known;
    document["size_bytes"] = disk->size.count;
    print_document(document);
  } else {
    const bool by_place = disk->serial.empty();
    print(options.node + " may take " + disk->device + (by_place ? ", at " : ", serial ") +
          clean(known) + ", " + words(disk->size) +
          (by_place ? ", if it is empty" : ", whatever it holds") +
          "; nothing was written yet\nnext  skep up\n");
  }
  return 0;
}

}  // namespace skep::coordinator
