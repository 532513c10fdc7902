// Claim: which disk of this node is Skep's, and how far its making got.  Pure.
//
// The partition room writes it before the first byte reaches the disk.  Each
// later step is in it as `begun` before it is done and as `made` once it was
// seen done.  So whoever looks can tell what we left half done (go on) from
// what was made and is gone, or is somebody else's (refuse).

#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcile/reconciler.h"
#include "common/ids.h"
#include "common/units.h"
#include "protocol/host_spec.h"

namespace skep::agent {

/// A smaller disk does not hold the images and a database beside them.
inline constexpr Bytes kMinDiskSize = gib(1);

constexpr const char* kClaimPath = "/var/lib/skep/disk-claim.json";
constexpr const char* kVolumeGroup = "skep";
/// Where the whole file system of layout plain is mounted.
constexpr const char* kWholeDiskPath = "/var/lib/skep/disk";

enum class Progress : std::uint8_t { None, Started, Done };

/// A step of the making.
constexpr const char* kPartitionStep = "partition";
constexpr const char* kPhysicalStep = "physical";  // the LVM physical volume
constexpr const char* kMountStep = "mounted";      // both volumes, for the first time

struct Claim {
  ClusterId cluster;
  NodeId node;
  std::string bus;
  std::string serial;  // empty where the machine gives none
  Bytes size;
  protocol::Layout layout = protocol::Layout::Lvm;  // never Automatic
  protocol::FileSystem file_system = protocol::FileSystem::Btrfs;
  bool approved = false;  // by a person, whatever it held
  std::map<std::string, Progress> steps;

  Progress step(const std::string& name) const;
  bool has_completed_step() const;
  bool operator==(const Claim&) const = default;
};

/// A file system that the claim plans: one a volume, or one for the whole disk.
struct PlannedVolume {
  std::string step;    // "docker", "mysql"; "disk" in layout plain
  std::string device;  // "/dev/skep/docker", "/dev/vdb"
  std::string type;    // "btrfs", "xfs"
  std::string uuid;    // drawn from cluster, node and step: the same after every crash
  std::string label;   // "skep-docker"
};

std::string encode_claim(const Claim& claim);
/// Code::Corrupt: not a claim.
Result<Claim> decode_claim(std::string_view text);

ReadFile probe_claim();
/// The answer of look_at_claim(); nothing where no disk is claimed.
Result<std::optional<Claim>> claim_from_result(const EffectResult& result);

/// The claim with that step at that progress, written.
Change record_step(const Claim& claim, const std::string& step, Progress progress);

/// Is it the claimed one?  By serial and size; by the place it is plugged in where it has no
/// serial.  One that something was made on may have been enlarged since.
bool is_claimed(const Claim& claim, const Disk& disk);
const Disk* claimed_disk(const Claim& claim, const std::vector<Disk>& disks);

/// Of a disk or a claim, what a person gives it by: its serial; the place it is plugged in where it
/// has none.
const std::string& disk_identifier(const auto& disk) {
  return disk.serial.empty() ? disk.bus : disk.serial;
}

/// "/dev/vdb" -> "/dev/vdb1", "/dev/nvme0n1" -> "/dev/nvme0n1p1".
std::string first_partition(const std::string& device);

/// `device` is the claimed disk's node at this moment.
std::vector<PlannedVolume> planned_volumes(const Claim& claim, const std::string& device);

/// A UUID (version 8, RFC 9562) that is the same whenever it is asked for.
std::string planned_uuid(const ClusterId& cluster, const NodeId& node, std::string_view step);

/// Returns whether the disk holds a finished file system of this type and UUID.
bool has_file_system(const Disk& disk, const std::string& type, const std::string& uuid);

/// A person may give it whatever it holds: it is not in use, not read-only, and not under 1 GiB.
bool is_eligible(const Disk& disk);

/// "if it may go, empty it:  ..." with the command for it, which refuses a disk in use.
std::string erase_disk_hint(const NodeId& node, const std::string& device);

/// "if a volume group keeps it in use:  ...": one that the kernel found at boot does.  What is
/// mounted from it stays.
std::string release_disk_hint(const NodeId& node);

/// Returns the steps with which the operator can erase the claimed disk and give it again. `group`
/// is the volume group that may keep it in use, or empty if none is known. `in_use` says whether
/// the disk is in use now.
std::vector<std::string> start_over_hints(const NodeId& node, const std::string& group,
                                    bool in_use = false);

/// "/dev/vdb  8.0 GiB  serial SK-0007  ext4 "backup" UUID 7d0c".
std::string describe(const Disk& disk);

}  // namespace skep::agent
