// Reason codes of health conditions.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline health_codes {

constexpr int kList = 9;

// clang-format off
REASON(AgentSilent)  // The agent has stopped reporting: the host, its network or the agent is down.
REASON(NoHealthSample)  // The agent has not sent a health sample yet.
REASON(ReportMissing)  // A part of the health sample is absent or old. Subject: the part.
REASON(OperatorRequired)  // The coordinator has stopped managing the node until it is fixed.
REASON(NodePaused)  // A node is paused for maintenance.
REASON(AuthorityExpiring)  // A CA expires soon or has expired.
REASON(AuthorityKeyMissing)  // A CA that `skep adopt` restored cannot sign until it is rotated.
REASON(CertificateExpiring)  // The node's certificate expires soon or has expired.
REASON(DataCheckIncomplete)  // A scheduled comparison of the rows left out a member or a table.
REASON(DataCheckOverdue)  // The scheduled comparison of the rows has not ended in time.
REASON(DataCorrupt)  // The member cannot read one of its tables.
REASON(ClockSkew)  // The node's clock is too far off.
REASON(ClockUnsynchronized)  // No time server answers, so the clock offset is unknown.
REASON(DockerCannotStartContainers)  // Docker answers but fails to start containers.
REASON(DockerUnresponsive)  // Docker does not answer.
REASON(VolumeAlmostFull)  // A volume is above the usage threshold. Subject: the volume.
REASON(VolumeFillingUp)  // At the current rate a volume will soon be full. Subject: the volume.
REASON(DriftDetected)  // Something was changed outside Skep. Subject: what was changed.
REASON(MemberStartUnsafe)  // MariaDB's container is set up to start without position recovery.
REASON(MemberDown)  // MariaDB is not running.
REASON(MemberUnresponsive)  // MariaDB is running but does not answer.
REASON(MemberProbeStale)  // The agent is connected, but its MariaDB probe is stuck.
REASON(MemberNotPrimary)  // The member is outside the Primary Component.
REASON(WsrepNotReady)  // The member is Primary, but wsrep_ready is OFF.
REASON(MemberNotSynced)  // The member is joining or acting as a donor.
REASON(MemberLagging)  // The member is many write sets behind the most advanced one.
REASON(TransferInProgress)  // The member is receiving a state transfer.
REASON(TransferStalled)  // A state transfer has stopped making progress.
REASON(CommitsStalled)  // Commits are waiting, and none gets through. Subject: the cause.
REASON(CommitsInterrupted)  // Commits keep pausing for seconds at a time.
REASON(CommitsSlow)  // Commits take much longer than they usually do.
REASON(ClientErrors)  // Valid statements keep failing on the member.
REASON(LoginsRefused)  // The member keeps refusing clients' logins.
REASON(StatementsPilingUp)  // Many of the clients' statements are running for seconds at once.
REASON(LockWaitsHigh)  // Clients wait for locks much of the time.
REASON(LinkUnstable)  // The overlay network keeps losing the node's packets.
REASON(MemberFlapping)  // The member keeps dropping out or falling silent, and coming back.
REASON(TableLocked)  // Clients wait for a table that a session has locked.
REASON(VolumeUnresponsive)  // A write to the data volume does not complete.
REASON(MemberSlow)  // The member holds back the writes of the whole cluster.
REASON(MemberDistant)  // Commits wait for a member that is far from the others of its zone.
REASON(MemberEjected)  // The service has stopped a slow member for a while.
REASON(FlowControlHigh)  // Flow control holds back writes, and no single member is the cause.
REASON(ConflictRateHigh)  // Too many write sets fail certification or are aborted.
REASON(ReceiveQueueLong)  // Many write sets are waiting to be applied.
REASON(DonorQueueLong)  // Many write sets are waiting to be applied on a donor.
REASON(ReplicationLatencyHigh)  // Group communication is slow.
REASON(GcacheTooSmall)  // The gcache would not cover a restart, which would then need an SST.
REASON(MembersMissing)  // Fewer members are serving than expected.
REASON(ViewMismatch)  // Primary members report different views.
REASON(CausalReadBehind)  // A member lacks commits after a causal wait. Subject: the node.
REASON(DataInconsistent)  // Members hold different rows in the sentinel table.
REASON(DataDiffers)  // `skep verify --data` found tables that differ on this member.
REASON(AccountsDiffer)  // The member's accounts, roles or grants differ from another's.
REASON(SchemasDiffer)  // The member's databases or their definitions differ from another's.
REASON(TablesNotReplicated)  // Some tables do not use InnoDB.
REASON(TablesWithoutPrimaryKey)  // Some tables have no primary key.
REASON(CommittedRowsLost)  // The cluster came back below a seqno that was seen committed.
REASON(ZoneHoldsQuorum)  // Losing one zone would cost a quorum. Subject: the zone.
REASON(ConsulQuorumLost)  // At most half of the Consul servers are voters.
REASON(ConsulVotersMissing)  // Consul has quorum, but some servers are missing.
REASON(ConsulNoLeader)  // No Consul server reports that it is the leader.
REASON(ConsulLeaderFlapping)  // The Consul leader changes frequently.
REASON(SwarmQuorumLost)  // At most half of the swarm managers are available.
REASON(SwarmManagersMissing)  // The swarm has quorum, but some managers are missing.
REASON(SwarmNoLeader)  // No swarm manager reports that it is the leader.
REASON(SwarmManagerDown)  // The node's manager of a classic swarm does not run or respond.
REASON(SwarmNoPrimary)  // The managers of a classic swarm have not elected a primary.
REASON(SwarmEngineUnhealthy)  // The primary manager does not list the node's engine as Healthy.
REASON(NotSwarmManager)  // The command needs a node that is a swarm manager.
REASON(PrimaryUnconfirmed)  // After a full outage, the primary has not heard from its partner.
REASON(PrimarySuperseded)  // The partner of this former primary was promoted by force.
REASON(SiteRoleUnsettled)  // The role of a paired cluster is unknown, or is changing.
REASON(MemberLeftOpen)  // The member accepts writes, although its site is closed.
REASON(MemberLeftClosed)  // The member refuses writes, although its site is the primary.
REASON(SequencesOnPrimary)  // A paired primary has sequences, which a promotion would repeat.
REASON(PrivilegedProcedures)  // A paired primary has procedures that can write on a closed site.
REASON(ReplicaLagging)  // This replica is further behind than its delay explains.
REASON(ReplicaNotFollowing)  // No member of this replica follows its source.
REASON(ReplicaSourceUnreachable)  // This replica cannot connect to its source.
REASON(ReplicaStopped)  // This replica has stopped where `skep replica stop` told it to.
REASON(ReplicaCannotApply)  // A transaction of the source has failed on this replica.
REASON(ReplicaSeedRequired)  // This replica cannot follow until it is seeded again.
REASON(ReplicaDiffers)  // A comparison has found tables that differ from the source's.
REASON(ReplicaSeriesOlder)  // This replica has an older release series than its source.
REASON(PairedReplicaSilent)  // A replica does not report to this cluster. Subject: its name.
REASON(PairedReplicaLagging)  // A replica of this cluster is far behind. Subject: its name.
REASON(PairedReplicaBroken)  // A replica of this cluster needs the operator. Subject: its name.
REASON(ServicePortUnavailable)  // The service cannot open a port. Subject: metrics or console.
REASON(NotMonitored)  // Alert: the service is running but cannot monitor the cluster.
REASON(TestAlert)  // Alert: sent by `skep alerts test`. Nothing is wrong.
REASON(ClusterNotServing)  // Alert: no member accepts clients.
REASON(NodeLost)  // Alert: a node's machine is off or its agent is silent.
REASON(NodeRefused)  // Alert: a node cannot proceed until the operator acts.
REASON(NodeNotServing)  // Alert: a node is not serving for another reason.
REASON(ServerVulnerable)  // This release of MariaDB has a known critical security flaw.
REASON(ServerEndOfLife)  // This release series of MariaDB gets no more fixes.
// clang-format on

}  // namespace skep::Reason::inline health_codes
