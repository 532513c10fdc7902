// Reason codes of the coordinator's gates and policies.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline policy_codes {

constexpr int kList = 10;

// clang-format off
REASON(ClusterKeysMissing)  // A key or secret that enrolled nodes depend on is missing.
REASON(BootstrapInProgress)  // Another node is bootstrapping the cluster.
REASON(TooManyJoiners)  // One more joiner could outvote the members that hold the data.
REASON(StoppingForRecovery)  // All members must stop before their positions can be recovered.
REASON(AwaitingStopTurn)  // Members stop one at a time, and another one is stopping.
REASON(AwaitingProvider)  // The provider has not reported the state of the machine yet.
REASON(MachineOff)  // The machine does not exist or is powered off.
REASON(ProvisioningFailed)  // The provider could not create or start the machine.
REASON(AwaitingSsh)  // The machine is running but does not accept SSH connections.
REASON(AgentInstalling)  // The agent is being installed.
REASON(AgentInstallFailed)  // The agent could not be installed.
REASON(AgentNotConnected)  // The agent is installed but has not connected.
REASON(CertificateSigningFailed)  // The node's certificate request could not be signed.
REASON(HostRenamed)  // The host is in the ledger under a name that skep.yaml no longer has.
REASON(DuplicateNode)  // Two machines are using the same agent key.
REASON(LedgerOutdated)  // An agent knows a term or epoch that the ledger does not.
REASON(AwaitingRoleChange)  // A node is becoming, or ceasing to be, a Consul server and manager.
REASON(ClassicSwarmOutOfSupport)  // `swarm: classic` lacks security fixes and some protections.
REASON(RoleChanged)  // skep.yaml gives an existing node another role.
REASON(NodeNotInConfig)  // The decision depends on a node that is not in skep.yaml.
REASON(NodeUnreachable)  // The decision depends on a node whose agent has not reported.
REASON(Reconciling)  // The node is applying its spec, and nothing is blocking it.
REASON(MemberNotReady)  // The spec is applied, but the member does not count as serving.
REASON(TargetStageReached)  // The node stops at the stage given with --until.
REASON(AwaitingConsulServers)  // Consul starts once all of its first servers are prepared.
REASON(AwaitingPositions)  // Bootstrap needs the position of every node.
REASON(MemberStillRunning)  // Bootstrap waits while a non-Primary member may still find its peers.
REASON(AwaitingBootstrap)  // The node joins once the cluster has been bootstrapped.
REASON(AwaitingDonor)  // No Synced member is available as a donor.
REASON(AwaitingJoinTurn)  // Members join one at a time, and it is not this node's turn.
REASON(DiskTooSmall)  // The data volume cannot hold a copy of the data.
REASON(UnknownData)  // A node holds a database that the ledger does not know.
REASON(UnknownPrimary)  // A Primary Component is running, but the ledger has no state UUID.
REASON(NoNodeHasData)  // No node has a usable position with the cluster's state UUID.
REASON(OnlyExcludedNodeHasData)  // The only remaining data is on a node that a recovery excluded.
REASON(BelowHighWaterMark)  // The best available seqno is below one that was seen committed.
REASON(HistoriesDiverged)  // Two nodes each hold transactions that the other lacks.
REASON(ExcludedNodeAhead)  // A node that a recovery excluded has transactions the cluster lacks.
REASON(BootstrapFailed)  // Several bootstrap attempts have failed in this run.
REASON(NeverBootstrapped)  // The cluster has never been bootstrapped.
REASON(ClusterStopped)  // The cluster was stopped with `skep down`, or is being stopped.
REASON(NodeListChanged)  // skep.yaml adds or removes nodes, which `skep rebuild` does not do.
REASON(PrimaryExists)  // Recovery is refused because a Primary Component is running.
REASON(MemberMayBeServing)  // Recovery is refused because an unresponsive member may be serving.
REASON(RecoveryInProgress)  // A different recovery is already in progress.
REASON(MissingNodeOnline)  // A node given with --missing is connected.
REASON(MissingNodesMayBePrimary)  // The provider must confirm that the --missing nodes are off.
REASON(MissingNodeNotFenced)  // Nobody has confirmed that a node given with --missing is off.
REASON(AllNodesMissing)  // Every node was given with --missing.
REASON(AllServersMissing)  // Every Consul server and swarm manager was given with --missing.
REASON(RecoveryRequired)  // Full outage: all nodes are present, and automatic recovery is off.
REASON(OutageNodePaused)  // Full outage: recovery needs a node that is paused.
REASON(OutageNodeNotInConfig)  // Full outage: recovery needs a node that is not in skep.yaml.
REASON(OutageNodeUnreachable)  // Full outage: recovery needs a node that is unreachable.
REASON(MemberBlocksDockerRestart)  // Docker hangs, and the operator must stop the member first.
REASON(NoProgress)  // The node has made no progress for too long, and no cause is known.
REASON(Interrupted)  // The operator interrupted the command.
// clang-format on

}  // namespace skep::Reason::inline policy_codes
