// What stands on a host's disks from before, and what somebody does to them behind Skep's back.

#include <array>

#include "agent/reconcilers/storage/partition/decide.h"
#include "tests/sim/quirk.h"

namespace skep::sim {
namespace {

using agent::Claim;
using agent::Progress;

constexpr const char* kOther = "/dev/vdc";
constexpr const char* kTag = "skep.cluster=00000000000c1a57";  // of the cluster that is brought up

fakes::FakeDisk& disk_of(const Estate& estate) {
  return estate.host.disks().disks.at(kSpare);
}

void put_backup(const Estate& estate) {
  disk_of(estate).content.signatures = {{.type = "xfs", .label = "backup", .uuid = "7d0d"}};
  disk_of(estate).content.first_nonzero = 0;
  estate.host.keep_disk(kSpare);
}

/// One partition over the whole of it, as Skep itself makes it.
std::string table_on(const std::string& device, Bytes size) {
  Claim claim;
  claim.size = size;
  const auto plan = agent::partition::plan_for(claim, Bytes{512});
  const std::string start = " : start= " + std::to_string(plan.partition.start);
  return "label: dos\n\n" + agent::first_partition(device) + start +
         ", size= " + std::to_string(plan.partition.size) + ", type=" + plan.partition.type + "\n";
}

/// As a cluster left it whose machine this disk was in.
void put_group(const Estate& estate, const std::string& device, const std::string& tag) {
  fakes::FakeDisks& disks = estate.host.disks();
  fakes::FakeDisk& disk = disks.disks.at(device);
  const std::string partition = agent::first_partition(device);
  disk.table = table_on(device, disk.content.size);
  disk.content.signatures = {{.type = "dos", .partition_table = true}};
  disk.content.first_nonzero = 440;
  disk.partitions = {partition};
  disks.parts[partition] = {.size = disk.content.size,
                            .signatures = {{.type = "LVM2_member", .uuid = "old"}},
                            .first_nonzero = 4096};
  disks.physical[partition] = agent::kVolumeGroup;
  disks.groups[agent::kVolumeGroup] = {
      {tag}, partition, {{"docker", "60%VG"}, {"mysql", "100%FREE"}}};
  for (const std::string volume : {"docker", "mysql"}) {
    disks.parts["/dev/skep/" + volume] = {
        .size = gib(2),
        .signatures = {{.type = "btrfs", .label = "skep-" + volume, .uuid = "old"}},
        .first_nonzero = 65'536,
        .type = "btrfs",
        .uuid = "old-" + volume};
  }
  disks.active.insert(agent::kVolumeGroup);
  estate.host.keep_disk(device);
}

void put_claim_of_others(const Estate& estate) {
  Claim claim;
  claim.cluster = ClusterId("00000000000bee5");
  claim.node = NodeId("old1");
  claim.serial = disk_of(estate).serial;
  claim.bus = disk_of(estate).bus;
  claim.size = disk_of(estate).content.size;
  claim.steps[agent::kPartitionStep] = claim.steps[agent::kPhysicalStep] = Progress::Made;
  estate.host.files().write(agent::kClaimPath, agent::write_claim(claim));
}

void free_and_give(const Estate& estate) {
  // `vgchange --activate n`, which leaves alone what is mounted.
  for (const auto& [name, group] : estate.host.disks().groups) {
    if (group.device.starts_with(kSpare)) estate.host.disks().active.erase(name);
  }
  estate.host.offer_disk(kSpare);
}

void empty_and_give(const Estate& estate) {
  estate.host.empty_disk(kSpare);
  estate.host.offer_disk(kSpare);
}

void call_otherwise(const Estate& estate) {
  estate.host.disks().rename_group(agent::kVolumeGroup, "skep-old");
}

/// The reasons whose fix is to empty a disk or to run `skep disk give`. Which one Skep reports
/// depends on how far it got, and on how much of the fix the operator has already applied.
const std::vector kDiskMustBeGiven{Reason::NoUsableDisk,       Reason::GivenDiskUnusable,
                                   Reason::GivenDiskNotFound,  Reason::ClaimedDiskMissing,
                                   Reason::DeviceNotEmpty,     Reason::DeviceInUse,
                                   Reason::PartitionLost,      Reason::PhysicalVolumeLost,
                                   Reason::ForeignVolumeGroup, Reason::FileSystemLost};

const Legacy kFormerDisk{
    .name = "a disk of a former cluster",
    .lay = [](const Estate& estate) { put_group(estate, kSpare, "skep.cluster=00000000000bee5"); },
    .reasons = kDiskMustBeGiven,
    .clear = free_and_give,
    .again = true};

// clang-format off
const std::array kOfDisks{
    kFormerDisk,
    Legacy{.name = "a former cluster's disk and claim",
           .lay = [](const Estate& estate) { kFormerDisk.lay(estate); put_claim_of_others(estate); },
           .reasons = {Reason::DiskClaimedByOtherCluster},
           .clear = [](const Estate& estate) { estate.host.files().remove(agent::kClaimPath); },
           .then = &kFormerDisk},
    Legacy{.name = "a backup that may go",
           .lay = put_backup,
           .reasons = kDiskMustBeGiven,
           .clear = [](const Estate& estate) { estate.host.offer_disk(kSpare); },
           .again = true},
    Legacy{.name = "a backup that may go, on a disk without a serial",
           .lay = [](const Estate& estate) { disk_of(estate).serial.clear(); put_backup(estate); },
           .reasons = kDiskMustBeGiven,
           .clear = [](const Estate& estate) { estate.host.empty_disk(kSpare); }},
    Legacy{.name = "two empty disks, of which one is named",
           .lay = [](const Estate& estate) { estate.host.disks().add(kOther, gib(8), "SK-2"); },
           .reasons = {Reason::AmbiguousDisk},
           .clear = [](const Estate& estate) { estate.host.named_disk = kOther; }},
    Legacy{.name = "two empty disks, of which one is given",
           .lay = [](const Estate& estate) { estate.host.disks().add(kOther, gib(8), "SK-2"); },
           .reasons = {Reason::AmbiguousDisk},
           .clear = [](const Estate& estate) { estate.host.offer_disk(kOther); },
           .again = true},
    Legacy{.name = "another cluster's volume group on another disk",
           .lay = [](const Estate& estate) {
             estate.host.disks().add(kOther, gib(8), "SK-2");
             put_group(estate, kOther, "skep.cluster=00000000000bee5");
           },
           .reasons = {Reason::VolumeGroupNameConflict},
           .clear = call_otherwise},
    Legacy{.name = "its own former volume group on another disk",
           .lay = [](const Estate& estate) {
             estate.host.disks().add(kOther, gib(8), "SK-2");
             put_group(estate, kOther, kTag);
           },
           .reasons = {Reason::VolumeGroupNameConflict},
           .clear = call_otherwise},
    Legacy{.name = "a disk without a serial",
           .lay = [](const Estate& estate) { disk_of(estate).serial.clear(); }},
    Legacy{.name = "a disk of 3 TiB",
           .lay = [](const Estate& estate) { disk_of(estate).content.size = gib(3072); }},
    Legacy{.name = "a kernel that must be told of partitions",
           .lay = [](const Estate& estate) { estate.host.disks().parses_partitions = false; }},
    Legacy{.name = "a slow udev",
           .lay = [](const Estate& estate) { estate.host.disks().names_late = true; }},
    Legacy{.name = "somebody who mounts the disk once it is claimed",
           .lay = [](const Estate& estate) {
             estate.host.later = [](HostModel& host, const Claim&) {
               return host.disks().disks.at(kSpare).in_use = true;
             };
           },
           .reasons = {Reason::DeviceInUse, Reason::NoUsableDisk},
           .clear = [](const Estate& estate) { disk_of(estate).in_use = false; }},
    Legacy{.name = "somebody who removes the partition",
           .lay = [](const Estate& estate) {
             estate.host.later = [](HostModel& host, const Claim& claim) {
               if (claim.step(agent::kPartitionStep) != Progress::Made) return false;
               fakes::FakeDisk& disk = host.disks().disks.at(kSpare);
               disk.table = "label: dos\n";
               disk.partitions.clear();
               host.keep_disk(kSpare);
               return true;
             };
           },
           .reasons = kDiskMustBeGiven,
           .clear = empty_and_give,
           .again = true},
    Legacy{.name = "somebody who puts another disk in its place",
           .lay = [](const Estate& estate) {
             estate.host.later = [](HostModel& host, const Claim& claim) {
               if (!claim.anything_made()) return false;
               // What it held is gone with it.
               host.keep_disk(kSpare);
               host.empty_disk(kSpare);
               host.disks().disks.erase(kSpare);
               auto& content = host.disks().add(kSpare, gib(8), "SK-3").content;
               content.signatures = {{.type = "ext4", .label = "mine", .uuid = "7d0f"}};
               content.first_nonzero = 1080;
               host.keep_disk(kSpare);
               return true;
             };
           },
           .reasons = kDiskMustBeGiven,
           .clear = [](const Estate& estate) { estate.host.offer_disk(kSpare); },
           .again = true},
    Legacy{.name = "somebody who writes over the physical volume",
           .lay = [](const Estate& estate) {
             estate.host.later = [](HostModel& host, const Claim& claim) {
               if (claim.step(agent::kPhysicalStep) != Progress::Made) return false;
               const std::string partition = agent::first_partition(kSpare);
               host.disks().parts[partition].signatures = {{.type = "ext4", .label = "mine", .uuid = "7d0e"}};
               host.disks().physical.erase(partition);
               host.keep_disk(kSpare);
               return true;
             };
           },
           .reasons = kDiskMustBeGiven,
           .clear = empty_and_give,
           .again = true},
    Legacy{.name = "somebody who takes the physical volume for a group of his",
           .lay = [](const Estate& estate) {
             estate.host.later = [](HostModel& host, const Claim& claim) {
               if (claim.step(agent::kPhysicalStep) != Progress::Made) return false;
               const std::string partition = agent::first_partition(kSpare);
               host.disks().physical[partition] = "data";
               host.disks().groups["data"] = {{}, partition, {{"films", "100%FREE"}}};
               host.disks().active.insert("data");
               host.keep_disk(kSpare);
               return true;
             };
           },
           .reasons = kDiskMustBeGiven,
           .clear = empty_and_give,
           .again = true},
    Legacy{.name = "somebody who writes over the first file system",
           .lay = [](const Estate& estate) {
             estate.host.later = [](HostModel& host, const Claim& claim) {
               const auto volume = agent::planned_volumes(claim, kSpare).front();
               if (claim.step(volume.step) != Progress::Made) return false;
               const bool plain = volume.device == kSpare;
               fakes::FakeDisks& disks = host.disks();
               auto& on = plain ? disks.disks.at(kSpare).content : disks.parts.at(volume.device);
               on.signatures = {{.type = "ext4", .label = "mine", .uuid = "7d0e"}};
               on.type = "ext4";
               host.keep_disk(kSpare);
               return true;
             };
           },
           .reasons = kDiskMustBeGiven,
           .clear = empty_and_give,
           .again = true},
    Legacy{.name = "somebody who calls the volume group otherwise",
           .lay = [](const Estate& estate) {
             estate.host.later = [](HostModel& host, const Claim& claim) {
               if (claim.step("docker") != Progress::Made) return false;
               host.disks().rename_group(agent::kVolumeGroup, "vg0");
               return true;
             };
           },
           .reasons = {Reason::VolumeGroupRenamed},
           .clear = [](const Estate& estate) {
             estate.host.disks().rename_group("vg0", agent::kVolumeGroup);
           }},
    Legacy{.name = "somebody who enlarges the disk",
           .lay = [](const Estate& estate) {
             estate.host.later = [](HostModel& host, const Claim& claim) {
               if (claim.step(agent::kMountStep) != Progress::Made) return false;
               fakes::FakeDisk& disk = host.disks().disks.at(kSpare);
               disk.content.size = gib(16);
               if (!disk.table.empty()) disk.table = table_on(kSpare, disk.content.size);
               return true;
             };
           }},
};
// clang-format on

}  // namespace

std::span<const Legacy> legacies_of_disks() {
  return kOfDisks;
}

}  // namespace skep::sim
