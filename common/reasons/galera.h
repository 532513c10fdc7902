// Reason codes of the reconcilers for the Galera member.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline galera_codes {

constexpr int kList = 6;

// clang-format off
REASON(StaleEpoch)  // The spec's epoch is below one that the node has promised or started.
REASON(DataUuidMismatch)  // The data directory has another cluster's state UUID.
REASON(MemberUuidMismatch)  // The running member has another cluster's state UUID.
REASON(PrimaryWithoutState)  // The member formed a Primary Component with the zero UUID.
REASON(DataAheadOfCluster)  // The member has transactions that the cluster lacks.
REASON(DataWithoutGaleraState)  // The data directory holds a database without grastate.dat.
REASON(AwaitingStartTurn)  // The coordinator has not allowed the member to start yet.
REASON(AwaitingBootstrapOrder)  // The coordinator must repeat its order after an agent restart.
REASON(AwaitingEpochPromise)  // The node has not stored its promise for the epoch yet.
REASON(BootstrapStarting)  // The start program has not consumed the bootstrap token yet.
REASON(BootstrapInterrupted)  // The first bootstrap was interrupted and needs a new epoch.
REASON(BootstrapRefused)  // The start program refused to bootstrap.
REASON(PositionRecoveryRunning)  // The member's position is being recovered.
REASON(PositionRecoveryFailed)  // No position can be recovered from the data directory.
REASON(PositionRecoveryNoSpace)  // Position recovery failed because the data volume is full.
REASON(MemberCrashLoop)  // MariaDB keeps exiting and restarts after a delay.
REASON(SchemaChangeInterrupted)  // The member stopped during DDL and can only join others.
REASON(SavedViewNotServed)  // The member's saved view may lack rows, so it can only join others.
REASON(AwaitingEviction)  // The member restarts once the other members have dropped it.
REASON(SavedViewPeersUnreachable)  // Members of the saved view do not respond.
REASON(SavedViewPeersRunning)  // Members of the saved view must stop before it is restored.
REASON(EvictedPeerUnreachable)  // An evicted member does not respond and may still be running.
REASON(EvictedPeerRunning)  // An evicted member must stop before the saved view is restored.
REASON(AwaitingPrimary)  // Other members must restore the Primary Component first.
REASON(CrashRecoveryRunning)  // InnoDB has been applying its redo log for minutes.
REASON(MemberStopping)  // MariaDB is shutting down, and writes its dirty pages first.
REASON(MemberStarting)  // MariaDB is running but does not answer SQL yet.
REASON(CertificateReloadFailed)  // A running service could not load its new certificates.
REASON(MemberSyncing)  // MariaDB answers SQL but has not caught up yet.
REASON(TransferInterrupted)  // The group lost quorum during the member's state transfer.
REASON(InconsistentDataHeld)  // An inconsistent member stays stopped until another one serves.
REASON(NoSpaceToSetAside)  // The volume cannot hold both the inconsistent data and a new copy.
REASON(InconsistentDataSetAside)  // Inconsistent data was set aside and awaits the operator.
REASON(InterruptedDataSetAside)  // Data was set aside because a lost vote could not be ruled out.
REASON(AwaitingGaleraQuorum)  // The member is not in a Primary Component.
REASON(MemberBehindHighWaterMark)  // The member's seqno is below one that was seen committed.
REASON(ArbitratorNotVoting)  // garbd is running, but is not in the view of a serving member.
REASON(MemberFrozen)  // The member's container is paused.
REASON(AgentLockedOut)  // MariaDB rejects the agent's unix_socket login.
REASON(ClientPortUnreachable)  // The member's client port does not accept connections.
REASON(SqlTooManyConnections)  // MariaDB has reached max_connections.
REASON(SqlAccessDenied)  // MariaDB rejected a login.
REASON(SqlServerError)  // MariaDB answered with an error that has no reason code of its own.
REASON(SqlTableMissing)  // A statement names a table or database that does not exist.
// clang-format on

}  // namespace skep::Reason::inline galera_codes
