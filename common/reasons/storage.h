// Reason codes of the reconcilers for a node's data disk.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline storage_codes {

constexpr int kList = 3;

// clang-format off
REASON(NoUsableDisk)  // Every disk holds data, is in use or is too small.
REASON(AmbiguousDisk)  // More than one disk qualifies.
REASON(GivenDiskNotFound)  // No disk matches the one from `skep disk give`.
REASON(GivenDiskUnusable)  // The disk from `skep disk give` is in use, read-only or too small.
REASON(DiskNotClaimed)  // No disk has been claimed yet.
REASON(DiskClaimedByOtherCluster)  // The disk claim on the host names another cluster.
REASON(ClaimedDiskMissing)  // The claimed disk is not attached.
REASON(MissingDiskStillMounted)  // The volumes of a disk that is gone are still mounted.
REASON(DeviceInUse)  // A device that Skep would write to is in use or read-only.
REASON(DeviceNotEmpty)  // A device that Skep would write to holds unknown data.
REASON(PartitionLost)  // The partition that Skep created is gone.
REASON(PhysicalVolumeLost)  // The LVM physical volume that Skep created is gone.
REASON(FileSystemLost)  // A file system that Skep created is overwritten or damaged.
REASON(VolumeGroupRenamed)  // The cluster's volume group has been renamed.
REASON(ForeignVolumeGroup)  // The claimed partition belongs to another volume group.
REASON(VolumeGroupNameConflict)  // Another volume group has the name that Skep needs.
REASON(FstabConflict)  // /etc/fstab mounts something else on one of Skep's mount points.
REASON(MountPointInUse)  // Something else is mounted on one of Skep's mount points.
REASON(MountPointNotEmpty)  // Mounting a volume would hide existing files.
REASON(ForeignDockerRunning)  // Docker is already running with another data directory.
REASON(MountFailed)  // A volume could not be mounted.
REASON(DiskTooLarge)  // The partition table, or the tool that writes it, is limited to 2 TiB.
REASON(StorageDriverPending)  // The node keeps its storage driver until it is rebuilt.
REASON(StorageDriverNeedsNewDisk)  // The configured storage driver needs another disk layout.
REASON(DeviceMapperUnsupported)  // This version of Docker has no devicemapper driver.
REASON(ThinPoolFailed)  // The thin pool could not be created or emptied.
REASON(ThinPoolLost)  // The thin pool with Docker's images is gone or cannot be activated.
REASON(ThinPoolExhausted)  // The thin pool is too full for Docker to create a container.
REASON(DiskGrowthFailed)  // The volumes could not be extended over an enlarged disk.
REASON(VolumeNotMounted)  // Docker's volume is not mounted.
REASON(DiskNotEncrypted)  // skep.yaml asks for encryption, but this disk predates that.
REASON(EncryptionUnsupported)  // The kernel has no device-mapper, which encryption needs.
REASON(AwaitingDiskPassphrase)  // A new encrypted disk needs the coordinator's recovery passphrase.
REASON(DiskLocked)  // The encrypted data disk cannot be unlocked.
REASON(DiskCannotUnlock)  // The data disk would stay locked after a reboot.
REASON(TangUnreachable)  // A Tang server does not offer the configured key.
REASON(DiskKeysOutdated)  // A key could not be added to the encrypted data disk.
REASON(EncryptionHeaderLost)  // The LUKS header that Skep created is gone or unreadable.
REASON(SwapNotEncrypted)  // The data disk is encrypted, but the host's swap space is not.
REASON(CoordinatorDefeatsTang)  // The coordinator's state, which opens every disk, is on a node.
REASON(CannotEncryptDisk)  // `skep disk encrypt` would lose data, or could not finish.
REASON(AwaitingReboot)  // A disk that is to be wiped is still mounted.
REASON(DiskWipeFailed)  // The unencrypted data could not be overwritten.
// clang-format on

}  // namespace skep::Reason::inline storage_codes
