#include "agent/reconcilers/storage/partition/decide.h"

#include <algorithm>
#include <cctype>

#include "common/strings.h"

namespace skep::agent::partition {
namespace {

using protocol::Layout;

constexpr Bytes kAlignment = mib(1);  // on every disk
/// The backup of a GPT at the disk's end: these, a sector of header, and a spare one.
constexpr Bytes kGptEntries = kib(16);
/// A DOS table counts sectors in 32 bits; beyond, sfdisk cuts off in silence.
constexpr std::uint64_t kMaxDosSectors = 0xffffffff;
constexpr const char* kDosLvm = "8e";
constexpr const char* kGptLvm = "E6D6D379-F507-44C2-A23C-238F2A3DF928";

bool is_verified_empty(const DiskProbeResult& probed) {
  return may_be_empty(probed.disk) && !probed.first_nonzero;
}

bool is_verified_empty(const Facts& facts, const Disk& disk) {
  return std::any_of(facts.probed.begin(), facts.probed.end(), [&](const DiskProbeResult& probed) {
    return probed.disk.device == disk.device && is_verified_empty(probed);
  });
}

/// What a person may do about it, a line each.
std::vector<std::string> fix_hints(const Facts& facts, const Desired& desired) {
  const std::string& node = desired.node.value;
  // The claim says which disk it is: another cannot be named any more.
  if (facts.claim) {
    const Disk* claimed = claimed_disk(*facts.claim, facts.disks);
    return start_over_hints(desired.node, "", claimed != nullptr && claimed->in_use);
  }
  std::vector<std::string> hints;
  for (const Disk& disk : facts.disks) {
    const bool named = desired.disk.device.empty() || desired.disk.device == disk.device;
    if (!is_eligible(disk) || !named) continue;
    hints.push_back(disk.serial.empty() && !is_verified_empty(facts, disk)
                       ? erase_disk_hint(desired.node, disk.device)
                       : "if it may go, give it:   skep disk give " + node + " " + disk.device +
                             "   (asks for a sentence with its serial and size)");
  }
  if (hints.empty()) hints.push_back(release_disk_hint(desired.node));
  hints.push_back("or name another disk:    nodes." + node + ".disk in the YAML");
  return hints;
}

Error refused(const Facts& facts, const Desired& desired, Reason reason, std::string message,
              std::string cause) {
  Explanation explanation{.cause = std::move(cause), .fix = fix_hints(facts, desired)};
  for (const Disk& disk : facts.disks) {
    std::string text = describe(disk);
    for (const DiskProbeResult& probed : facts.probed) {
      if (probed.disk.device != disk.device || !probed.first_nonzero) continue;
      if (disk.signatures.empty()) {
        text += "  data of no known kind at byte " + std::to_string(*probed.first_nonzero);
      }
    }
    explanation.evidence.push_back(std::move(text));
  }
  if (facts.disks.empty()) explanation.evidence = {"no disk at all"};
  return refusal(reason, std::move(message), std::move(explanation));
}

Change claim_disk(const Disk& disk, const Desired& desired, bool given) {
  Claim claim;
  claim.cluster = desired.cluster;
  claim.node = desired.node;
  claim.bus = disk.bus;
  claim.serial = disk.serial;
  claim.size = disk.size;
  claim.layout = desired.disk.layout;
  if (claim.layout == Layout::Automatic) {
    claim.layout = desired.device_mapper ? Layout::Lvm : Layout::Plain;
  }
  claim.file_system = desired.disk.file_system;
  claim.approved = given;
  return {.description = "claim " + describe(disk) + (given ? ", given by a person" : ", proved empty"),
          .effect = ReplaceFile{.path = kClaimPath, .text = encode_claim(claim), .mode = 0600}};
}

Result<Decision> claim_given_disk(const Facts& facts, const Desired& desired) {
  const auto is_given = [&desired](const Disk& disk) {
    return disk_identifier(disk) == *desired.disk.approved_disk &&
           (desired.disk.device.empty() || desired.disk.device == disk.device);
  };
  const auto found = std::ranges::find_if(facts.disks, is_given);
  if (std::ranges::count_if(facts.disks, is_given) > 1) {
    return refusal(
        Reason::AmbiguousDisk,
        "several disks have the serial that was given (" + *desired.disk.approved_disk + ")",
        {.cause = "which one may be written over is for a person to say. Nothing was written.",
         .fix = {"name it:  nodes." + desired.node.value + ".disk in the YAML"}});
  }
  if (found == facts.disks.end()) {
    return refused(facts, desired, Reason::GivenDiskNotFound,
                   "the disk that was given (" + *desired.disk.approved_disk + ")",
                   "no disk here has that serial, or that place and none. Nothing was written.");
  }
  if (!is_eligible(*found)) {
    return refused(facts, desired, Reason::GivenDiskUnusable,
                   found->device + " was given and cannot be taken",
                   "a disk in use, read-only or under 1 GiB is never taken. Nothing was written.");
  }
  const bool identifiable = !found->serial.empty();
  if (!identifiable && !is_verified_empty(facts, *found)) {
    return refused(facts, desired, Reason::DeviceNotEmpty,
                   found->device + " was given and is not empty",
                   "it has no serial, and another may be in its place by now: it is taken only "
                   "empty. Nothing was written.");
  }
  return claim_disk(*found, desired, /*given=*/identifiable);
}

Result<Decision> claim_empty_disk(const Facts& facts, const Desired& desired) {
  std::vector<const Disk*> empty;
  for (const DiskProbeResult& probed : facts.probed) {
    if (!desired.disk.device.empty() && probed.disk.device != desired.disk.device) continue;
    if (is_verified_empty(probed)) empty.push_back(&probed.disk);
  }
  if (empty.size() == 1) return claim_disk(*empty.front(), desired, /*given=*/false);
  if (empty.size() > 1) {
    std::string names;
    for (const Disk* disk : empty) names += (names.empty() ? "" : " and ") + disk->device;
    return refused(facts, desired, Reason::AmbiguousDisk, names + " are both empty",
                   "which one may be taken is for a person to say. Not one byte was written.");
  }
  return refused(facts, desired, Reason::NoUsableDisk, "no disk that may be taken",
                 "what is there is somebody's data or in use. Not one byte was written.");
}

bool is_planned(const std::optional<Table>& table, const Plan& plan) {
  return table && table->partitions == std::vector{plan.partition} &&
         (!plan.gpt || table->id == plan.id);
}

/// The one that was made, which a person may have enlarged since (growpart, pvresize).
bool has_grown(const std::optional<Table>& table, Plan plan) {
  if (!table || table->partitions.size() != 1) return false;
  plan.partition.size = std::max(plan.partition.size, table->partitions.front().size);
  return is_planned(table, plan);
}

/// After our own `begun`: nothing but a table without partitions, or bytes of no kind.
bool is_half_created(const Disk& disk, const std::optional<Table>& table) {
  const bool tables_only = std::ranges::all_of(disk.signatures, &Signature::partition_table);
  return tables_only && disk.partitions.empty() && (!table || table->partitions.empty());
}

Change wipe(const Disk& disk) {
  RunTool tool{.argv = {"wipefs", "--all", "--force"}};
  for (const std::string& partition : disk.partitions) tool.argv.push_back(partition);
  tool.argv.push_back(disk.device);
  return {.description = "wipe the signatures of " + disk.device + ", which was given",
          .effect = std::move(tool)};
}

/// A forced wipefs does not tell the kernel, and udev does so only now and then.  With a range,
/// partx ends well where udev was sooner.
Change forget_partitions(const Disk& disk) {
  return {.description = "tell the kernel that the partitions of " + disk.device + " are gone",
          .effect = RunTool{.argv = {"partx", "--delete", "--nr", "1:255", disk.device}}};
}

/// The table as planned stands on the disk: until kernel and /dev show it, too.
Result<Decision> expose_partition(const Facts& facts, const Claim& claim, const Disk& disk) {
  const std::string node = first_partition(disk.device);
  if (std::find(disk.partitions.begin(), disk.partitions.end(), node) == disk.partitions.end()) {
    return Change{.description = "tell the kernel of " + node,
                  .effect = RunTool{.argv = {"partx", "--add", disk.device}}};
  }
  if (!facts.nodes.contains(node.substr(std::string("/dev/").size()))) {
    return Change{.description = "wait for " + node,
                  .effect = RunTool{.argv = {"udevadm", "settle", "--timeout=30"}}};
  }
  if (claim.step(kPartitionStep) != Progress::Done) {
    return record_step(claim, kPartitionStep, Progress::Done);
  }
  return Satisfied{};
}

Result<Decision> make_table(const Facts& facts, const Desired& desired, const Claim& claim,
                            const DiskProbeResult& probed) {
  const Disk& disk = probed.disk;
  const Plan plan = plan_for(claim, disk.sector);
  const Progress progress = claim.step(kPartitionStep);
  // A disk that was given may carry the very table of a former cluster, and its volumes.
  const bool foreign = claim.approved && progress == Progress::None;
  if (!foreign && is_planned(facts.table, plan)) return expose_partition(facts, claim, disk);
  if (progress == Progress::Done && has_grown(facts.table, plan)) return expose_partition(facts, claim, disk);
  if (progress == Progress::Done) {
    return refused(facts, desired, Reason::PartitionLost,
                   "the partition that was made on " + disk.device + " is gone",
                   std::string("somebody wrote to the disk since. Nothing is made anew over what "
                               "may be data.") +
                       (disk.in_use ? " It is in use still: start the host anew first." : ""));
  }
  const bool started = progress == Progress::Started;
  if (disk.in_use || disk.read_only) {
    return refused(facts, desired, Reason::DeviceInUse,
                   disk.device + " is in use since it was claimed",
                   "nothing was written after that.");
  }
  const bool writable = is_verified_empty(probed) || claim.approved || (started && is_half_created(disk, facts.table));
  if (!writable) {
    return refused(facts, desired, Reason::DeviceNotEmpty,
                   disk.device + " was claimed empty and is not empty any more",
                   "somebody wrote to it since. Nothing was written by Skep.");
  }
  if (claim.approved && !disk.signatures.empty()) return wipe(disk);
  if (claim.approved && !disk.partitions.empty()) return forget_partitions(disk);
  if (!started) return record_step(claim, kPartitionStep, Progress::Started);
  return Change{
      .description = "partition " + disk.device,
      .effect = RunTool{.argv = {"sfdisk", disk.device}, .input = script_for(plan, disk.device)}};
}

}  // namespace

Plan plan_for(const Claim& claim, Bytes sector) {
  const std::uint64_t sectors = claim.size.count / sector.count;
  const std::uint64_t step = kAlignment.count / sector.count;
  Plan plan;
  plan.gpt = sectors > kMaxDosSectors;
  const std::uint64_t tail = plan.gpt ? kGptEntries.count / sector.count + 2 : 0;
  plan.partition.start = step;
  plan.partition.size = (sectors - tail - step) / step * step;
  plan.partition.type = plan.gpt ? kGptLvm : kDosLvm;
  if (plan.gpt) plan.id = to_upper(planned_uuid(claim.cluster, claim.node, "table"));
  return plan;
}

std::string script_for(const Plan& plan, const std::string& device) {
  const std::string line = first_partition(device) +
                           " : start= " + std::to_string(plan.partition.start) +
                           ", size= " + std::to_string(plan.partition.size);
  if (!plan.gpt) {
    // The one form that sfdisk of every release reads alike.
    return "unit: sectors\n\n" + line + ", Id=" + plan.partition.type + "\n";
  }
  return "label: gpt\nlabel-id: " + plan.id + "\nunit: sectors\n\n" + line +
         ", type=" + plan.partition.type + "\n";
}

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  if (!facts.claim) {
    return desired.disk.approved_disk ? claim_given_disk(facts, desired) : claim_empty_disk(facts, desired);
  }
  const Claim& claim = *facts.claim;
  if (claim.cluster != desired.cluster) {
    return refusal(
        Reason::DiskClaimedByOtherCluster,
        "this host's disk is claimed by another cluster (" + claim.cluster.value + "), says " +
            kClaimPath,
        {.fix = {"if that cluster is gone, take the claim away:  skep ssh " + desired.node.value +
                 " -- rm " + kClaimPath +
                 "   (the data stays: a disk that holds any is taken only once it is given)"}});
  }
  const auto& given = desired.disk.approved_disk;
  if (claimed_disk(claim, facts.disks) == nullptr) {
    // Given since, by a person who knows that the other is gone: its data comes from the others.
    if (given && *given != claim.serial && facts.mounted) {
      return refusal(Reason::MissingDiskStillMounted,
                     "the disk that was given waits: what stood on the one that is gone is mounted "
                     "still. Start the host anew, then `skep up`");
    }
    if (given && *given != claim.serial) return claim_given_disk(facts, desired);
    return Error{Code::Unavailable,
                 "the claimed disk is not there: " + skep::format_bytes(claim.size) + ", serial " +
                     (claim.serial.empty() ? "none" : claim.serial) + ", at " + claim.bus +
                     "; plug it in again, or give another: skep disk give " + desired.node.value +
                     " DISK",
                 Reason::ClaimedDiskMissing};
  }
  const DiskProbeResult& probed = facts.probed.front();
  // Emptied by a person, or another in the same place; and given since.
  if (given == disk_identifier(claim) && claim.has_completed_step() && is_verified_empty(probed)) {
    return claim_disk(probed.disk, desired, /*given=*/false);
  }
  if (claim.layout == Layout::Plain) return Satisfied{};
  return make_table(facts, desired, claim, probed);
}

}  // namespace skep::agent::partition
