#include "agent/reconcilers/storage/partition/decide.h"

#include <algorithm>
#include <cctype>

#include "common/reasons/storage.h"
#include "common/strings.h"

namespace skep::agent::partition {
namespace {

using protocol::Layout;

bool is_verified_empty(const DiskProbeResult& probed, bool accept_random = false) {
  return may_be_empty(probed.disk) && probed.is_blank(accept_random);
}

/// A device name alone could have passed to another disk between two probes.
bool is_same_disk(const Disk& a, const Disk& b) {
  return a.device == b.device && disk_identifier(a) == disk_identifier(b);
}

bool is_verified_empty(const Facts& facts, const Disk& disk, bool accept_random = false) {
  return std::any_of(facts.probed.begin(), facts.probed.end(), [&](const DiskProbeResult& probed) {
    return is_same_disk(probed.disk, disk) && is_verified_empty(probed, accept_random);
  });
}

/// Returns the operator's options, as lines for Explanation::fix.
std::vector<std::string> fix_hints(const Facts& facts, const Desired& desired) {
  const std::string& node = desired.node.value;
  // Once a disk is claimed, naming another one in skep.yaml has no effect.
  if (facts.claim) {
    const Disk* claimed = claimed_disk(*facts.claim, facts.disks);
    return start_over_hints(desired.node, "", claimed != nullptr && claimed->in_use);
  }
  std::vector<std::string> hints;
  for (const Disk& disk : facts.disks) {
    if (!is_eligible(disk) || !is_allowed(disk, desired.disk.device)) continue;
    hints.push_back(disk.serial.empty() && !is_verified_empty(facts, disk)
                        ? erase_disk_hint(desired.node, disk.device)
                        : "If its data is not needed, approve the disk: skep disk give " + node +
                              " " + disk.device);
  }
  if (hints.empty()) hints.push_back(release_disk_hint(desired.node));
  if (!desired.disk.erase_random && std::ranges::any_of(facts.probed, &DiskProbeResult::random))
    hints.emplace_back(
        "If new volumes are always like this, see disks.erase_random in `man skep.yaml`");
  hints.push_back("Or choose another disk with nodes." + node + ".disk in skep.yaml");
  return hints;
}

Error refused(const Facts& facts, const Desired& desired, ReasonCode reason, std::string message,
              std::string cause) {
  Explanation explanation{.cause = std::move(cause), .fix = fix_hints(facts, desired)};
  for (const Disk& disk : facts.disks) {
    std::string text = describe(disk);
    for (const DiskProbeResult& probed : facts.probed) {
      if (probed.disk.device != disk.device || !probed.first_nonzero) continue;
      if (probed.random) {
        text += "  random bytes: a new encrypted volume, or encrypted data";
      } else if (disk.signatures.empty()) {
        text += "  unrecognized data at byte " + std::to_string(*probed.first_nonzero);
      }
    }
    explanation.evidence.push_back(std::move(text));
  }
  if (facts.disks.empty()) explanation.evidence = {"no disks found"};
  return refusal(reason, std::move(message), std::move(explanation));
}

/// Why a disk may be claimed.
enum class Basis : std::uint8_t { Empty, Random, Approved };

Result<Decision> claim_disk(const Disk& disk, const Desired& desired, Basis basis) {
  Claim claim;
  claim.encrypted = desired.disk.encryption.mode != protocol::Encryption::None;
  if (claim.encrypted && !desired.device_mapper) {
    return refusal(Reason::EncryptionUnsupported, "cannot encrypt " + disk.device,
                   {.cause = "The kernel has no device-mapper, or this machine is a container. "
                             "Nothing was written.",
                    .fix = {"Use a machine with its own kernel, or remove disks.encryption."}});
  }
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
  claim.storage_driver = desired.disk.storage_driver;
  claim.approved = basis == Basis::Approved;
  claim.random = basis == Basis::Random;
  const char* why =
      claim.random ? "only random bytes; disks.erase_random is set" : "verified empty";
  return Change{.description = "claim " + describe(disk) + " (" +
                               (claim.approved ? "approved by the operator" : why) + ")",
                .effect = write_claim(claim)};
}

Result<Decision> claim_given_disk(const Facts& facts, const Desired& desired) {
  const auto is_given = [&desired](const Disk& disk) {
    return disk_identifier(disk) == *desired.disk.approved_disk &&
           is_allowed(disk, desired.disk.device);
  };
  const auto found = std::ranges::find_if(facts.disks, is_given);
  if (std::ranges::count_if(facts.disks, is_given) > 1) {
    return refusal(
        Reason::AmbiguousDisk,
        "several disks have the approved serial number (" + *desired.disk.approved_disk + ")",
        {.cause = "Skep cannot tell which of them it may overwrite. Nothing was written.",
         .fix = {"Choose one with nodes." + desired.node.value + ".disk in skep.yaml"}});
  }
  if (found == facts.disks.end()) {
    return refused(facts, desired, Reason::GivenDiskNotFound,
                   "cannot find the approved disk (" + *desired.disk.approved_disk + ")",
                   "No disk on this node is identified by that serial number or bus path. Nothing "
                   "was written.");
  }
  if (!is_eligible(*found)) {
    return refused(facts, desired, Reason::GivenDiskUnusable,
                   found->device + " was approved but cannot be used",
                   "The disk is in use, read-only or smaller than 1 GiB. Nothing was written.");
  }
  const bool identifiable = !found->serial.empty();
  if (!identifiable && !is_verified_empty(facts, *found)) {
    return refused(facts, desired, Reason::DeviceNotEmpty,
                   found->device + " was approved but is not empty",
                   "A disk without a serial number must be empty, because it could have been "
                   "swapped since the approval. Nothing was written.");
  }
  return claim_disk(*found, desired, identifiable ? Basis::Approved : Basis::Empty);
}

/// Encrypted data without a header also looks random. The operator's consent therefore covers only
/// a disk that cannot be confused with another. Kernel names can be swapped at any boot.
Result<Decision> claim_random_disk(const Facts& facts, const Desired& desired, const Disk& disk) {
  const bool has_stable_path = contains(disk.aliases, desired.disk.device);
  if (has_stable_path || std::ranges::count_if(facts.disks, may_be_empty) == 1)
    return claim_disk(disk, desired, Basis::Random);
  return refused(
      facts, desired, Reason::AmbiguousDisk,
      disk.device + " holds random bytes, and is not the only disk without a signature",
      "In this case, disks.erase_random applies only to a disk that skep.yaml names by a "
      "stable path, such as one in /dev/disk/by-id. Nothing was written.");
}

Result<Decision> claim_empty_disk(const Facts& facts, const Desired& desired) {
  const std::string& path = desired.disk.device;
  const auto allowed = [&path](const Disk& disk) { return is_allowed(disk, path); };
  if (!path.empty() && std::ranges::none_of(facts.disks, allowed)) {
    return refused(facts, desired, Reason::NoUsableDisk, "no disk has the path " + path,
                   "The disk is not attached, or this is not a whole disk. Nothing was written.");
  }
  std::vector<const Disk*> empty;
  for (const Disk& disk : facts.disks) {
    if (allowed(disk) && is_verified_empty(facts, disk, desired.disk.erase_random))
      empty.push_back(&disk);
  }
  if (empty.size() == 1) {
    const Disk& disk = *empty.front();
    return is_verified_empty(facts, disk) ? claim_disk(disk, desired, Basis::Empty)
                                          : claim_random_disk(facts, desired, disk);
  }
  if (empty.size() > 1) {
    std::string names;
    for (const Disk* disk : empty) names += (names.empty() ? "" : " and ") + disk->device;
    return refused(facts, desired, Reason::AmbiguousDisk, "more than one disk is empty: " + names,
                   "Skep cannot tell which of them to use. Nothing was written.");
  }
  return refused(
      facts, desired, Reason::NoUsableDisk, "no usable empty disk found",
      "Skep needs a disk that is empty, unused and at least 1 GiB in size. Nothing was written.");
}

bool is_planned(const std::optional<Table>& table, const Plan& plan) {
  return table && table->partitions == std::vector{plan.partition} &&
         (!plan.gpt || table->id == plan.id);
}

/// Like is_planned(), but accepts a partition that has been enlarged.
bool has_grown(const std::optional<Table>& table, Plan plan) {
  if (!table || table->partitions.size() != 1) return false;
  plan.partition.size = std::max(plan.partition.size, table->partitions.front().size);
  return is_planned(table, plan);
}

/// An interrupted sfdisk leaves either a table without partitions or data without a signature.
bool is_half_created(const Disk& disk, const std::optional<Table>& table) {
  const bool tables_only = std::ranges::all_of(disk.signatures, &Signature::partition_table);
  return tables_only && disk.partitions.empty() && (!table || table->partitions.empty());
}

Change wipe(const Disk& disk) {
  RunTool tool{.argv = {"wipefs", "--all", "--force"}};
  for (const std::string& partition : disk.partitions) tool.argv.push_back(partition);
  tool.argv.push_back(disk.device);
  return {.description = "wipe the signatures of " + disk.device + " (approved by the operator)",
          .effect = std::move(tool)};
}

/// `wipefs --force` does not notify the kernel, and udev does so only sometimes. With a range,
/// partx succeeds even if udev has already removed the partitions.
Change forget_partitions(const Disk& disk) {
  return {.description = "remove the old partitions of " + disk.device + " from the kernel",
          .effect = RunTool{.argv = {"partx", "--delete", "--nr", "1:255", disk.device}}};
}

/// Given the planned table on the disk, makes the partition appear in the kernel and in /dev.
Result<Decision> expose_partition(const Facts& facts, const Claim& claim, const Disk& disk) {
  const std::string node = first_partition(disk.device);
  if (std::find(disk.partitions.begin(), disk.partitions.end(), node) == disk.partitions.end()) {
    return Change{.description = "register " + node + " with the kernel",
                  .effect = RunTool{.argv = {"partx", "--add", disk.device}}};
  }
  if (!facts.nodes.contains(node.substr(std::string("/dev/").size()))) {
    return Change{.description = "wait for " + node,
                  .effect = RunTool{.argv = {"udevadm", "settle", "--timeout=30"}}};
  }
  Claim next = claim;
  for (const Signature& signature : disk.signatures) {
    if (signature.partition_table && next.table_id.empty()) next.table_id = signature.uuid;
  }
  if (claim.step(kPartitionStep) != Progress::Done || next != claim) {
    return record_step(next, kPartitionStep, Progress::Done);
  }
  return Satisfied{};
}

Result<Decision> make_table(const Facts& facts, const Desired& desired, const Claim& claim,
                            const DiskProbeResult& probed) {
  const Disk& disk = probed.disk;
  const Plan plan = plan_for(claim, disk.sector);
  const Progress progress = claim.step(kPartitionStep);
  // An approved disk may have an identical table, and volumes, from an earlier cluster.
  const bool foreign = claim.approved && progress == Progress::None;
  if (!foreign && is_planned(facts.table, plan)) return expose_partition(facts, claim, disk);
  if (progress == Progress::Done && has_grown(facts.table, plan))
    return expose_partition(facts, claim, disk);
  if (progress == Progress::Done) {
    return refused(facts, desired, Reason::PartitionLost,
                   "the partition that Skep created on " + disk.device + " is gone",
                   std::string("Another program has written to the disk. Skep does not partition "
                               "it again, because it may still contain data.") +
                       (disk.in_use ? " The disk is still in use, so reboot the node first." : ""));
  }
  const bool started = progress == Progress::Started;
  if (disk.in_use || disk.read_only) {
    return refused(
        facts, desired, Reason::DeviceInUse, disk.device + " is in use or read-only",
        "The disk became unavailable after it was claimed. Skep has stopped writing to it.");
  }
  const bool writable = is_verified_empty(probed, claim.random) || claim.approved ||
                        (started && is_half_created(disk, facts.table));
  if (!writable) {
    return refused(
        facts, desired, Reason::DeviceNotEmpty, disk.device + " is no longer empty",
        "Another program wrote to the disk after it was claimed. Skep has not overwritten it.");
  }
  if (plan.gpt && facts.old_sfdisk) {
    return refusal(Reason::DiskTooLarge, "this host's sfdisk cannot partition " + disk.device,
                   {.cause = "A disk above 2 TiB needs GPT, and so util-linux 2.26 or later.",
                    .evidence = {describe(disk)},
                    .fix = {"Set `layout: plain` under `disks` in skep.yaml.",
                            "Then release the disk: skep ssh " + desired.node.value + " -- rm " +
                                kClaimPath}});
  }
  if (claim.approved && !disk.signatures.empty()) return wipe(disk);
  if (claim.approved && !disk.partitions.empty()) return forget_partitions(disk);
  if (!started) return record_step(claim, kPartitionStep, Progress::Started);
  RunTool sfdisk{.argv = {"sfdisk"}, .input = script_for(plan, disk.device)};
  // Old releases reject a partition that is not aligned to cylinders.
  if (facts.old_sfdisk) sfdisk.argv.emplace_back("--force");
  sfdisk.argv.push_back(disk.device);
  return Change{.description = "partition " + disk.device, .effect = std::move(sfdisk)};
}

}  // namespace

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  if (!facts.claim) {
    return desired.disk.approved_disk ? claim_given_disk(facts, desired)
                                      : claim_empty_disk(facts, desired);
  }
  const Claim& claim = *facts.claim;
  if (claim.cluster != desired.cluster) {
    return refusal(
        Reason::DiskClaimedByOtherCluster,
        "this host's disk is claimed by another cluster (" + claim.cluster.value +
            "), according to " + kClaimPath,
        {.fix = {"If that cluster no longer exists, remove the claim: skep ssh " +
                     desired.node.value + " -- rm " + kClaimPath,
                 "This keeps the data. Skep overwrites it only after `skep disk give`."}});
  }
  const auto& given = desired.disk.approved_disk;
  if (claimed_disk(claim, facts.disks) == nullptr) {
    // The operator may have approved a replacement disk. Its data will come from the other members.
    if (given && *given != claim.serial && facts.mounted) {
      return refusal(Reason::MissingDiskStillMounted,
                     "cannot use the approved disk while volumes of the missing disk are still "
                     "mounted; reboot the node, then run `skep up`");
    }
    if (given && *given != claim.serial) return claim_given_disk(facts, desired);
    return Error{Code::Unavailable,
                 "the claimed disk is missing: " + skep::format_bytes(claim.size) + ", serial " +
                     (claim.serial.empty() ? "none" : claim.serial) + ", at " + claim.bus +
                     "; reattach it, or approve another: skep disk give " + desired.node.value +
                     " DISK",
                 Reason::ClaimedDiskMissing};
  }
  if (claim.unwiped)
    return Error{Code::Unavailable, "the disk has yet to be wiped", Reason::DiskWipeFailed};
  const DiskProbeResult& probed = facts.probed.front();
  // Start over if the operator has erased or swapped the disk and approved it.
  if (given == disk_identifier(claim) && claim.has_completed_step() && is_verified_empty(probed)) {
    return claim_disk(probed.disk, desired, Basis::Empty);
  }
  if (claim.layout == Layout::Plain) return Satisfied{};
  return make_table(facts, desired, claim, probed);
}

}  // namespace skep::agent::partition
