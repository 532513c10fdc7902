// Reason codes of the reconcilers for a node's operating system.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline host_codes {

constexpr int kList = 2;

// clang-format off
REASON(UnsupportedOs)  // The operating system has no supported package manager.
REASON(BtrfsUnsupported)  // Docker's packages for this operating system lack btrfs support.
REASON(ForeignDockerInstalled)  // Installing Docker would replace another vendor's packages.
REASON(AwaitingCloudInit)  // cloud-init is still setting up the host.
REASON(PackageManagerLocked)  // Another program holds the package manager's lock.
REASON(PackageMirrorUnreachable)  // A download from a package repository failed.
REASON(PackageSignatureInvalid)  // A package or repository is not signed with a trusted key.
REASON(PackageConflict)  // A package cannot be installed unless another is removed.
REASON(PackageUnavailable)  // No repository has a package.
REASON(PackageManagerFailed)  // The package manager failed for another reason.
REASON(EngineVersionUnavailable)  // No repository has the configured or pinned Docker version.
REASON(KernelModuleMissing)  // The running kernel lacks a module that Docker or LVM needs.
REASON(ProgramMissing)  // A package is installed, but its program is missing.
REASON(RpmDatabaseCorrupt)  // rpm cannot open its package database.
REASON(NoTimeService)  // Neither chrony nor systemd-timesyncd is installed.
REASON(NoTimeSource)  // No time server has answered yet.
REASON(ClockAdjusting)  // The time service is still correcting the clock.
REASON(UserIdInUse)  // An account of the host has the ID or name of one of Skep's service users.
REASON(UnsafePath)  // A service's directory has a link where the agent expects a file.
REASON(PortInUse)  // Another program is listening on a port that Skep needs.
REASON(PeerPortsUnreachable)  // The ports of another node do not respond.
REASON(FirewallFailed)  // The node's firewall rules cannot be read or changed.
// clang-format on

}  // namespace skep::Reason::inline host_codes
