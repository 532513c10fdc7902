// Reason codes of commands.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline commands_codes {

constexpr int kList = 13;

// clang-format off
// Commands.
REASON(ConfirmationRequired)  // The operator did not confirm the command.
REASON(RootRequired)  // The command must run as root.
REASON(ClusterLocked)  // Another command or the service holds the cluster's lock.
REASON(LockNotWritable)  // The lock file in the state directory cannot be written.
REASON(ConfigInvalid)  // skep.yaml has errors.
REASON(ConfigNotTrusted)  // Root does not act on a skep.yaml that the service or its group can edit.
REASON(ServiceConfigDiffers)  // The service uses a different skep.yaml than the command.
REASON(ImmutableSetting)  // The setting cannot change while the cluster is up.
REASON(ClusterMismatch)  // The stored state belongs to a different cluster.
REASON(ClusterNotCreated)  // The cluster has not been created yet.
REASON(LedgerLost)  // The ledger was deleted or truncated.
REASON(LedgerExists)  // The command would overwrite an existing ledger.
REASON(FileExists)  // The command would overwrite an existing file.
REASON(InstallInterrupted)  // `skep serve --install` has only half moved the state.
REASON(ServiceNotSupported)  // The service needs systemd 232 or later.
REASON(SshKeyMissing)  // The service has no usable SSH key for a node or the jump host.
REASON(SshKeyPathAmbiguous)  // A key path starts with "~/", which differs under sudo.
REASON(SshHostKeyMismatch)  // A host presented a key other than the pinned one.
REASON(SshHostKeyNotPinned)  // skep.yaml has `host_keys`, but none for a new host.
REASON(SshLoginRefused)  // A host rejected the SSH login.
REASON(JumpHostUnreachable)  // The jump host does not accept SSH connections.
REASON(JumpHostRefusesForwarding)  // The jump host's sshd does not forward the connection.
REASON(AgentBundleMissing)  // The archive that installs the agent is missing or damaged.
REASON(EnrollmentRefused)  // The agent refused to enroll with this coordinator.
REASON(CertificateRequestInvalid)  // A signing request is malformed or has a bad signature.
REASON(UnknownNode)  // The node is not in the configuration.
REASON(NodeStillOnline)  // The host must be shut down before it is replaced.
REASON(RemovalLosesData)  // Only this lost node has some transactions; see --lose-after.
REASON(RemovalMayLoseData)  // The other nodes are not known to have all transactions.
REASON(RemovalBreaksQuorum)  // Galera, Consul or the swarm would lose quorum.
REASON(RemovalNotConfirmed)  // A node was deleted from skep.yaml, and its removal is unconfirmed.
REASON(InvalidNewHost)  // The address given with `skep replace --with` is missing or unusable.
REASON(DestroyFailed)  // The provider could not destroy a machine.
REASON(OneRemovalAtATime)  // Another node is out of service or is also being removed.

// Host checks (`skep check`).
REASON(HostCheckFailed)  // A new host has failed a check, and was not changed.
REASON(SingleWriterOff)  // skep.yaml leaves out `single_writer`, so that mode is off.
REASON(NotChecked)  // A check could not be carried out.
REASON(PrerequisiteMissing)  // The provider lacks a tool or file, or does not offer a setting.
REASON(HostUnreachable)  // The host does not accept SSH connections.
REASON(SudoUnavailable)  // The SSH user cannot run sudo without a password and a terminal.
REASON(AgentCannotRun)  // The agent cannot be unpacked or started on the host.
REASON(DockerVolumeWasteful)  // The default share of the disk is far more than Docker needs.
REASON(MemoryTooSmall)  // The memory does not hold the buffer pool and the other services.
REASON(SystemDiskFull)  // The system's file system lacks the space for the agent and packages.
REASON(PrivateAddressMissing)  // No network interface has the node's private address.
REASON(PortsBlocked)  // The network or a firewall rule drops packets between nodes.
REASON(PathMtuTooSmall)  // The path between two nodes does not carry full-size packets.

// Uninstalling.
REASON(HostStillInCluster)  // A single host cannot be uninstalled while it is one of the nodes.
REASON(ForeignContainersRunning)  // Containers of others run on the Docker that Skep set up.
REASON(UninstallFailed)  // A step of the uninstallation failed on a host.

// Importing.
REASON(ImportSourceUnreachable)  // A member cannot log in to the server that is to be imported.
REASON(ImportSourceIncompatible)  // That server cannot be copied or followed.
REASON(ImportSourceBusy)  // That server is being changed at a time when it must not be.
REASON(ImportNeedsAllMembers)  // An import cannot start or cut over while a member is down.
REASON(ImportInProgress)  // Another import has not ended.
REASON(ImportNotStarted)  // A cutover needs a complete copy.
REASON(ImportStopped)  // No member is replicating from the imported server.
REASON(ImportLagging)  // The cluster is far behind the imported server.
REASON(ImportDataDiffers)  // A member's tables differ from those of the imported server.
REASON(ImportFailed)  // A statement or a connection failed during an import.
REASON(DumpNotImportable)  // A dump has statements that cannot be converted, or is too large.
// clang-format on

}  // namespace skep::Reason::inline commands_codes
