// Disk quirks: existing contents, and changes made while Skep is setting up the disk.

#include <array>

#include "agent/reconcilers/storage/partition/decide.h"
#include "common/reasons/storage.h"
#include "tests/sim/quirk.h"

namespace skep::sim {
namespace {

using agent::Claim;
using agent::Progress;

constexpr const char* kSecondDevice = "/dev/vdc";
constexpr const char* kOwnClusterTag = "skep.cluster=00000000000c1a57";

fakes::FakeDisk& spare_disk(const QuirkTarget& target) {
  return target.host.disks().disks.at(kSpareDevice);
}

void put_backup(const QuirkTarget& target) {
  spare_disk(target).content.signatures = {{.type = "xfs", .label = "backup", .uuid = "7d0d"}};
  spare_disk(target).content.first_nonzero = 0;
  target.host.protect_disk(kSpareDevice);
}

/// Returns a table with one partition that spans the disk, as Skep creates it.
std::string partition_table(const std::string& device, Bytes size) {
  Claim claim;
  claim.size = size;
  const auto plan = agent::partition::plan_for(claim, Bytes{512});
  const std::string start = " : start= " + std::to_string(plan.partition.start);
  return "label: dos\n\n" + agent::first_partition(device) + start +
         ", size= " + std::to_string(plan.partition.size) + ", type=" + plan.partition.type + "\n";
}

/// Sets up the disk as an earlier Skep cluster would have left it.
void put_volume_group(const QuirkTarget& target, const std::string& device,
                      const std::string& tag) {
  fakes::FakeDisks& disks = target.host.disks();
  fakes::FakeDisk& disk = disks.disks.at(device);
  const std::string partition = agent::first_partition(device);
  disk.table = partition_table(device, disk.content.size);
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
  target.host.protect_disk(device);
}

void put_foreign_claim(const QuirkTarget& target) {
  Claim claim;
  claim.cluster = ClusterId("00000000000bee5");
  claim.node = NodeId("old1");
  claim.serial = spare_disk(target).serial;
  claim.bus = spare_disk(target).bus;
  claim.size = spare_disk(target).content.size;
  claim.steps[agent::kPartitionStep] = claim.steps[agent::kPhysicalStep] = Progress::Done;
  target.host.files().write(agent::kClaimPath, agent::encode_claim(claim));
}

void deactivate_and_give(const QuirkTarget& target) {
  // Simulates `vgchange --activate n`.
  for (const auto& [name, group] : target.host.disks().groups) {
    if (group.device.starts_with(kSpareDevice)) target.host.disks().active.erase(name);
  }
  target.host.offer_disk(kSpareDevice);
}

void empty_and_give(const QuirkTarget& target) {
  target.host.empty_disk(kSpareDevice);
  target.host.offer_disk(kSpareDevice);
}

void rename_volume_group(const QuirkTarget& target) {
  target.host.disks().rename_group(agent::kVolumeGroup, "skep-old");
}

/// The reasons whose fix is to empty a disk or to run `skep disk give`. Which one Skep reports
/// depends on how far it got, and on how much of the fix the operator has already applied.
const std::vector kDiskMustBeGiven{Reason::NoUsableDisk,       Reason::GivenDiskUnusable,
                                   Reason::GivenDiskNotFound,  Reason::ClaimedDiskMissing,
                                   Reason::DeviceNotEmpty,     Reason::DeviceInUse,
                                   Reason::PartitionLost,      Reason::PhysicalVolumeLost,
                                   Reason::ForeignVolumeGroup, Reason::FileSystemLost};

const Quirk kFormerDisk{.name = "a disk of a former cluster",
                        .apply =
                            [](const QuirkTarget& target) {
                              put_volume_group(target, kSpareDevice,
                                               "skep.cluster=00000000000bee5");
                            },
                        .reasons = kDiskMustBeGiven,
                        .fix = deactivate_and_give,
                        .repeat_fix = true};

// clang-format off
const std::array kDiskQuirks{
    kFormerDisk,
    Quirk{.name = "a former cluster's disk and claim",
           .apply = [](const QuirkTarget& target) { kFormerDisk.apply(target); put_foreign_claim(target); },
           .reasons = {Reason::DiskClaimedByOtherCluster},
           .fix = [](const QuirkTarget& target) { target.host.files().remove(agent::kClaimPath); },
           .next = &kFormerDisk},
    Quirk{.name = "an expendable backup",
           .apply = put_backup,
           .reasons = kDiskMustBeGiven,
           .fix = [](const QuirkTarget& target) { target.host.offer_disk(kSpareDevice); },
           .repeat_fix = true},
    Quirk{.name = "an expendable backup on a disk without a serial",
           .apply = [](const QuirkTarget& target) { spare_disk(target).serial.clear(); put_backup(target); },
           .reasons = kDiskMustBeGiven,
           .fix = [](const QuirkTarget& target) { target.host.empty_disk(kSpareDevice); }},
    Quirk{.name = "two empty disks, resolved in skep.yaml",
           .apply = [](const QuirkTarget& target) { target.host.disks().add(kSecondDevice, gib(8), "SK-2"); },
           .reasons = {Reason::AmbiguousDisk},
           .fix = [](const QuirkTarget& target) { target.host.configured_disk = kSecondDevice; }},
    Quirk{.name = "two empty disks, resolved by skep disk give",
           .apply = [](const QuirkTarget& target) { target.host.disks().add(kSecondDevice, gib(8), "SK-2"); },
           .reasons = {Reason::AmbiguousDisk},
           .fix = [](const QuirkTarget& target) { target.host.offer_disk(kSecondDevice); },
           .repeat_fix = true},
    Quirk{.name = "another cluster's volume group on another disk",
           .apply = [](const QuirkTarget& target) {
             target.host.disks().add(kSecondDevice, gib(8), "SK-2");
             put_volume_group(target, kSecondDevice, "skep.cluster=00000000000bee5");
           },
           .reasons = {Reason::VolumeGroupNameConflict},
           .fix = rename_volume_group},
    Quirk{.name = "this cluster's old volume group on another disk",
           .apply = [](const QuirkTarget& target) {
             target.host.disks().add(kSecondDevice, gib(8), "SK-2");
             put_volume_group(target, kSecondDevice, kOwnClusterTag);
           },
           .reasons = {Reason::VolumeGroupNameConflict},
           .fix = rename_volume_group},
    Quirk{.name = "a disk without a serial",
           .apply = [](const QuirkTarget& target) { spare_disk(target).serial.clear(); }},
    Quirk{.name = "a disk of 3 TiB",
           .apply = [](const QuirkTarget& target) { spare_disk(target).content.size = gib(3072); }},
    Quirk{.name = "a kernel that does not scan partition tables",
           .apply = [](const QuirkTarget& target) { target.host.disks().parses_partitions = false; }},
    Quirk{.name = "a slow udev",
           .apply = [](const QuirkTarget& target) { target.host.disks().delays_device_nodes = true; }},
    Quirk{.name = "disk mounted during setup",
           .apply = [](const QuirkTarget& target) {
             target.host.on_claim = [](HostModel& host, const Claim&) {
               return host.disks().disks.at(kSpareDevice).in_use = true;
             };
           },
           .reasons = {Reason::DeviceInUse, Reason::NoUsableDisk},
           .fix = [](const QuirkTarget& target) { spare_disk(target).in_use = false; }},
    Quirk{.name = "partition removed during setup",
           .apply = [](const QuirkTarget& target) {
             target.host.on_claim = [](HostModel& host, const Claim& claim) {
               if (claim.step(agent::kPartitionStep) != Progress::Done) return false;
               fakes::FakeDisk& disk = host.disks().disks.at(kSpareDevice);
               disk.table = "label: dos\n";
               disk.partitions.clear();
               host.protect_disk(kSpareDevice);
               return true;
             };
           },
           .reasons = kDiskMustBeGiven,
           .fix = empty_and_give,
           .repeat_fix = true},
    Quirk{.name = "disk swapped during setup",
           .apply = [](const QuirkTarget& target) {
             target.host.on_claim = [](HostModel& host, const Claim& claim) {
               if (!claim.has_completed_step()) return false;
               // The old disk's contents disappear with it.
               host.protect_disk(kSpareDevice);
               host.empty_disk(kSpareDevice);
               host.disks().disks.erase(kSpareDevice);
               auto& content = host.disks().add(kSpareDevice, gib(8), "SK-3").content;
               content.signatures = {{.type = "ext4", .label = "mine", .uuid = "7d0f"}};
               content.first_nonzero = 1080;
               host.protect_disk(kSpareDevice);
               return true;
             };
           },
           .reasons = kDiskMustBeGiven,
           .fix = [](const QuirkTarget& target) { target.host.offer_disk(kSpareDevice); },
           .repeat_fix = true},
    Quirk{.name = "physical volume overwritten during setup",
           .apply = [](const QuirkTarget& target) {
             target.host.on_claim = [](HostModel& host, const Claim& claim) {
               if (claim.step(agent::kPhysicalStep) != Progress::Done) return false;
               const std::string partition = agent::first_partition(kSpareDevice);
               host.disks().parts[partition].signatures = {{.type = "ext4", .label = "mine", .uuid = "7d0e"}};
               host.disks().physical.erase(partition);
               host.protect_disk(kSpareDevice);
               return true;
             };
           },
           .reasons = kDiskMustBeGiven,
           .fix = empty_and_give,
           .repeat_fix = true},
    Quirk{.name = "physical volume added to a foreign volume group",
           .apply = [](const QuirkTarget& target) {
             target.host.on_claim = [](HostModel& host, const Claim& claim) {
               if (claim.step(agent::kPhysicalStep) != Progress::Done) return false;
               const std::string partition = agent::first_partition(kSpareDevice);
               host.disks().physical[partition] = "data";
               host.disks().groups["data"] = {{}, partition, {{"films", "100%FREE"}}};
               host.disks().active.insert("data");
               host.protect_disk(kSpareDevice);
               return true;
             };
           },
           .reasons = kDiskMustBeGiven,
           .fix = empty_and_give,
           .repeat_fix = true},
    Quirk{.name = "first file system overwritten during setup",
           .apply = [](const QuirkTarget& target) {
             target.host.on_claim = [](HostModel& host, const Claim& claim) {
               const auto volume = agent::planned_volumes(claim, kSpareDevice).front();
               if (claim.step(volume.step) != Progress::Done) return false;
               const bool plain = volume.device == kSpareDevice;
               fakes::FakeDisks& disks = host.disks();
               auto& content = plain ? disks.disks.at(kSpareDevice).content : disks.parts.at(volume.device);
               content.signatures = {{.type = "ext4", .label = "mine", .uuid = "7d0e"}};
               content.type = "ext4";
               host.protect_disk(kSpareDevice);
               return true;
             };
           },
           .reasons = kDiskMustBeGiven,
           .fix = empty_and_give,
           .repeat_fix = true},
    Quirk{.name = "volume group renamed during setup",
           .apply = [](const QuirkTarget& target) {
             target.host.on_claim = [](HostModel& host, const Claim& claim) {
               if (claim.step("docker") != Progress::Done) return false;
               host.disks().rename_group(agent::kVolumeGroup, "vg0");
               return true;
             };
           },
           .reasons = {Reason::VolumeGroupRenamed},
           .fix = [](const QuirkTarget& target) {
             target.host.disks().rename_group("vg0", agent::kVolumeGroup);
           }},
    Quirk{.name = "disk enlarged after setup",
           .apply = [](const QuirkTarget& target) {
             target.host.on_claim = [](HostModel& host, const Claim& claim) {
               if (claim.step(agent::kMountStep) != Progress::Done) return false;
               host.disks().disks.at(kSpareDevice).content.size = gib(16);
               return true;
             };
           }},
};
// clang-format on

}  // namespace

std::span<const Quirk> disk_quirks() {
  return kDiskQuirks;
}

}  // namespace skep::sim
