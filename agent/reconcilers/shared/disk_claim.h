// The disk claim: a file that records which disk Skep uses and how far its setup has progressed.
//
// The claim is written before the first write to the disk. Each step is recorded as started before
// it runs, and as done once its result has been observed. The agent can therefore tell its own
// unfinished work, which it resumes, from lost or foreign data, which it refuses to overwrite.

#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/reconciler.h"
#include "common/ids.h"
#include "common/units.h"
#include "protocol/spec/host.h"

namespace skep::agent {

/// The smallest usable data disk. A smaller one cannot hold both the images and a database.
inline constexpr Bytes kMinDiskSize = gib(1);

constexpr const char* kClaimPath = "/var/lib/skep/disk-claim.json";
constexpr const char* kVolumeGroup = "skep";
/// The name of the unlocked LUKS container. With a hyphen, it would look like a logical volume.
constexpr const char* kCryptName = "skep_disk";
/// Where the disk's single file system is mounted in layout `plain`, which does not use LVM.
constexpr const char* kWholeDiskPath = "/var/lib/skep/disk";

enum class Progress : std::uint8_t { None, Started, Done };

/// Keys of Claim::steps. Each PlannedVolume has a step too.
constexpr const char* kPartitionStep = "partition";
constexpr const char* kEncryptionStep = "luks";    // Creating the LUKS container.
constexpr const char* kPhysicalStep = "physical";  // Creating the LVM physical volume.
constexpr const char* kMountStep = "mounted";      // Mounting both volumes for the first time.

/// A key in the header of the LUKS container.
struct DiskKey {
  enum class Kind : std::uint8_t { Recovery, File, Tang };

  int slot = 0;
  Kind kind = Kind::Recovery;
  std::string id{};   // Of the protocol::RecoveryKey that was the newest when it was added.
  std::string url{};  // Only for Kind::Tang, like `thumbprint`.
  std::string thumbprint{};

  /// Returns whether the node can get this key without the coordinator.
  bool unlocks() const { return kind != Kind::Recovery; }
  bool operator==(const DiskKey&) const = default;
};

struct Claim {
  ClusterId cluster;
  NodeId node;
  /// The disk's bus path, which identifies it if it has no serial number.
  std::string bus;
  std::string serial;                               // Empty if the disk reports none.
  Bytes size;                                       // When the disk was claimed.
  protocol::Layout layout = protocol::Layout::Lvm;  // Never Automatic.
  protocol::FileSystem file_system = protocol::FileSystem::Btrfs;  // Never Automatic.
  bool approved = false;  // The operator allowed overwriting the disk with `skep disk give`.
  std::map<std::string, Progress> steps;
  Bytes grown_to{};  // The size of the disk when its volumes were last extended, or 0.
  /// The driver that Docker's images are stored with. Automatic follows the file system.
  protocol::StorageDriver storage_driver = protocol::StorageDriver::Automatic;
  /// The ID of the partition table that Skep created, or empty if it has none.
  std::string table_id{};
  bool random = false;  // The disk was claimed with random bytes, which therefore count as empty.
  bool encrypted = false;       // The physical volume is in a LUKS container. Requires Layout::Lvm.
  std::vector<DiskKey> keys{};  // Oldest first.
  /// Set once `skep disk encrypt` has given up the data: this much at the start of the disk has yet
  /// to be overwritten.
  std::optional<Bytes> unwiped{};

  Progress step(const std::string& name) const;
  bool has_completed_step() const;
  /// Returns whether the volumes need not look empty. A new LUKS container reads as random bytes.
  bool may_overwrite_volumes() const { return approved || encrypted; }
  bool has_thin_pool() const { return storage_driver == protocol::StorageDriver::DeviceMapper; }
  bool operator==(const Claim&) const = default;
};

/// A file system to create: one per logical volume, or one for the whole disk.
struct PlannedVolume {
  std::string step;    // "docker", "mysql"; "disk" in layout plain
  std::string device;  // "/dev/skep/docker", "/dev/vdb"
  std::string type;    // "btrfs", "xfs"
  std::string uuid;    // See planned_uuid().
  std::string label;   // "skep-docker"
};

/// Returns the file system for a new disk on this host. The result is never Automatic.
protocol::FileSystem choose_file_system(const protocol::DiskSpec& disk,
                                        const protocol::HostFacts& host);

/// Returns `driver` or, if that is Automatic, the default for a volume with or without btrfs.
protocol::StorageDriver resolve_driver(protocol::StorageDriver driver, bool on_btrfs);

/// Returns the JSON text to store at kClaimPath.
std::string encode_claim(const Claim& claim);
/// Fails with Code::Corrupt if the text is malformed or has another format version.
Result<Claim> decode_claim(std::string_view text);

ReadFile probe_claim();
/// Decodes the result of probe_claim(). Returns nullopt if no disk is claimed.
Result<std::optional<Claim>> claim_from_result(const EffectResult& result);

ReplaceFile write_claim(const Claim& claim);
/// Returns the change that writes the claim with `step` set to `progress`.
Change record_step(const Claim& claim, const std::string& step, Progress progress);

/// Returns whether the disk has the partition table or file system that the claim records.
bool has_our_signature(const Claim& claim, const Disk& disk);
/// Returns whether `disk` matches the claim by size and serial number. Without a serial number, it
/// must be at the same bus path or hold Skep's partition table or file system. Once a step is done,
/// a disk that has been enlarged also matches.
bool is_claimed(const Claim& claim, const Disk& disk);
/// Returns the element of `disks` that best matches the claim, or null if none matches.
const Disk* claimed_disk(const Claim& claim, const std::vector<Disk>& disks);

/// Returns what identifies a Disk or Claim in an approval: its serial number, or else its bus path.
const std::string& disk_identifier(const auto& disk) {
  return disk.serial.empty() ? disk.bus : disk.serial;
}

/// "/dev/vdb" -> "/dev/vdb1", "/dev/nvme0n1" -> "/dev/nvme0n1p1".
std::string first_partition(const std::string& device);
/// Returns the device of the LVM physical volume on the disk `device`.
std::string physical_volume(const Claim& claim, const std::string& device);

/// Returns the file systems for the claim's layout. `device` is the disk's current device node.
std::vector<PlannedVolume> planned_volumes(const Claim& claim, const std::string& device);

/// Returns a deterministic UUID (version 8, RFC 9562), so that a retry creates the same one.
std::string planned_uuid(const ClusterId& cluster, const NodeId& node, std::string_view step);

/// Returns whether the disk holds a finished file system of this type and UUID.
bool has_file_system(const Disk& disk, const std::string& type, const std::string& uuid);

/// Returns whether the operator can approve the disk: unused, writable and at least kMinDiskSize.
bool is_eligible(const Disk& disk);

/// Returns a line for Explanation::fix that erases a disk. The command refuses a disk in use.
std::string erase_disk_hint(const NodeId& node, const std::string& device);

/// Returns a line for Explanation::fix that deactivates volume groups, which keep a disk in use
/// after they were activated at boot. The command leaves mounted volumes alone.
std::string release_disk_hint(const NodeId& node);

/// Returns the steps with which the operator can erase the claimed disk and give it again. `group`
/// is the volume group that may keep it in use, or empty if none is known. `in_use` says whether
/// the disk is in use now.
std::vector<std::string> start_over_hints(const NodeId& node, const std::string& group,
                                          bool in_use = false);

/// Returns a line such as `/dev/vdb  8.0 GiB  serial SK-0007  ext4 "backup" UUID 7d0c`.
std::string describe(const Disk& disk);

}  // namespace skep::agent
