// Reason codes for what would prevent the next restart or state transfer.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline preconditions_codes {

constexpr int kList = 8;

// clang-format off
REASON(SstAccountBroken)  // The account mysql@localhost cannot send an SST.
REASON(SstAuthChanged)  // SET GLOBAL has changed wsrep_sst_auth.
REASON(VariableChanged)  // SET GLOBAL has changed a variable that replication or durability needs.
REASON(ImageMissing)  // An image was removed or untagged.
REASON(DockerChainsMissing)  // Docker's iptables rules were flushed.
REASON(FirewallRulesMissing)  // Skep's firewall rules were flushed or edited.
REASON(DockerBridgeDown)  // The interface docker_gwbridge is down or gone.
REASON(SwarmNodeUnavailable)  // The swarm node is drained or paused.
REASON(SwarmAutolockEnabled)  // A restarted Docker would need the swarm's unlock key.
REASON(MemberDetached)  // The member's container was disconnected from the overlay network.
REASON(ConnectionLimitTooLow)  // The kernel allows fewer connections than max_connections needs.
REASON(IpForwardingDisabled)  // net.ipv4.ip_forward is 0.
REASON(GaleraPortsBlocked)  // New connections to Galera's ports get no response.
REASON(UnitDisabled)  // A systemd unit that must start after a reboot is disabled or masked.
REASON(StartProgramMissing)  // A program that the member's container mounts cannot be run.
REASON(VolumeReadOnly)  // A volume is mounted read-only.
REASON(VolumeExhausted)  // A volume lacks the space or inodes for a start.
REASON(DataNotAccessible)  // A file in the data directory has the wrong owner or permissions.
REASON(StrayTablespace)  // The data directory contains a copy of an InnoDB file.
REASON(BinaryLogDeleted)  // The last binary log in the index does not exist.
REASON(DataFileDeleted)  // An InnoDB file was deleted while the server has it open.
REASON(SwarmManagerDemoted)  // A node that should be a swarm manager is a worker.
// clang-format on

}  // namespace skep::Reason::inline preconditions_codes
