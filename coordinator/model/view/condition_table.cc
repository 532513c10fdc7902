#include "coordinator/model/view/condition_table.h"

#include <algorithm>

#include "common/reasons/backup.h"
#include "common/reasons/clients.h"
#include "common/reasons/commands.h"
#include "common/reasons/galera.h"
#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "common/reasons/preconditions.h"
#include "common/reasons/state.h"
#include "coordinator/model/limits.h"

namespace skep::coordinator {

// To add a row, follow "Add a condition" in CONTRIBUTING.md. The checks are in coordinator/health.
//
// A condition is only information until it has lasted as long as a column says. If its severity
// also depends on a measured value, it has a second row, whose comment says when that applies. The
// threshold is next to the check.
// NOLINTNEXTLINE(readability-function-size): it is one table.
const std::vector<ConditionRule>& condition_table() {
  using namespace Reason;
  using namespace std::chrono_literals;
  using enum Grade;
  using enum Trait;
  const std::optional<Duration> never;
  // Long enough for one more sample, which tells a change of Galera's membership from a fault.
  const Duration recheck = kHeartbeatInterval + kHeartbeatInterval / 4;

  // clang-format off
  static const std::vector<ConditionRule> kTable{
    // Reason                     Grade   Warning  Critical Runbook, traits

    // Agents and hosts (host.cc, reports.cc).
    {OperatorRequired,            Usual,  never,   0s,      "alerts"},
    {AgentSilent,                 Usual,  0s,      30s,     "alerts"},
    {NoHealthSample,              Usual,  30s,     never,   "alerts"},
    {ReportMissing,               Usual,  0s,      never,   "alerts"},
    {ReportMissing,               Mild,   90s,     never},  // The backup role may only be moving.
    {DriftDetected,               Usual,  0s,      never,   "preconditions"},
    {ClockSkew,                   Usual,  30s,     never,   "hosts"},
    {ClockSkew,                   Severe, 0s,      30s},    // By more than Raft tolerates.
    // The agent checks only every few minutes, and the first sync after a boot takes minutes too.
    {ClockUnsynchronized,         Usual,  15min,   never,   "hosts"},
    {DockerCannotStartContainers, Usual,  never,   0s,      "docker", Trait::None,
         /*suppresses=*/{DockerUnresponsive}},
    // Docker is probed every 30 s. One missed probe may be just a restart.
    {DockerUnresponsive,          Usual,  35s,     65s,     "docker"},
    {DockerUnresponsive,          Mild,   1min,    never},  // During maintenance.

    // Volumes (host.cc, stall.cc).
    {VolumeAlmostFull,            Usual,  0s,      never,   "storage"},
    {VolumeAlmostFull,            Severe, never,   0s},     // Hardly any space is left.
    {VolumeFillingUp,             Usual,  0s,      never,   "storage", SlowToFind},
    {VolumeFillingUp,             Severe, never,   0s},     // Full within hours.
    {VolumeUnresponsive,          Usual,  never,   0s,      "storage", OwnAlert | NeverPlanned},

    // One member (member.cc).
    {MemberStartUnsafe,           Usual,  never,   0s,      "members"},
    // A killed member is normally restarted and catches up within 4 s (galera.md 2.3).
    {MemberDown,                  Usual,  0s,      30s,     "members"},
    // MariaDB does not respond during crash recovery, which takes minutes with a large redo log.
    {MemberUnresponsive,          Usual,  30s,     10min,   "members"},
    {MemberUnresponsive,          Mild,   30s,     never},  // It is starting, and making progress.
    {ArbitratorNotVoting,         Usual,  30s,     10min,   "members"},
    {MemberProbeStale,            Usual,  0s,      1min,    "members"},
    {MemberUuidMismatch,          Usual,  never,   0s,      "data"},
    {MemberNotPrimary,            Usual,  never,   recheck, "members", Trait::None,
         /*suppresses=*/{WsrepNotReady, MemberNotSynced}},
    {WsrepNotReady,               Usual,  never,   30s,     "members"},
    {MemberNotSynced,             Usual,  never,   1h,      "members"},
    {MemberNotSynced,             Mild,   never,   never},  // A join is making progress.
    {TransferInProgress,          Usual,  never,   never,   "members"},
    {TransferStalled,             Usual,  0s,      5min,    "members"},

    // MariaDB's release (release.cc).
    {ServerVulnerable,            Usual,  0s,      never,   "members"},
    {ServerEndOfLife,             Usual,  0s,      never,   "members"},

    // What clients experience (outcomes.cc, stall.cc). The agents have already seen it last.
    {CommitsInterrupted,          Usual,  0s,      never,   "performance",
                                                            OwnAlert | KnownAtStart | NeverPlanned},
    {CommitsSlow,                 Usual,  10s,     never,   "performance", OwnAlert | NeverPlanned},
    {LockWaitsHigh,               Usual,  0s,      never,   "performance", NeverPlanned,
         /*suppresses=*/{ClientErrors, StatementsPilingUp}},
    {ClientErrors,                Usual,  0s,      never,   "clients", NeverPlanned},
    // These two describe only the present. A single burst of refusals shows for 10 s.
    {LoginsRefused,               Usual,  20s,     never,   "clients", NeverPlanned | SlowToFind},
    {StatementsPilingUp,          Usual,  20s,     never,   "performance",
                                                            NeverPlanned | SlowToFind},

    // A node that keeps failing and coming back (flapping.cc).
    {LinkUnstable,                Usual,  0s,      never,   "members",
                                                OwnAlert | KnownAtStart | NeverPlanned | Ejectable,
         /*suppresses=*/{MemberSlow}},
    {LinkUnstable,                Mild,   5min,    never},  // Commits are not suffering.
    {MemberFlapping,              Usual,  0s,      never,   "members",
                                                OwnAlert | KnownAtStart | NeverPlanned | Ejectable,
         /*suppresses=*/{MemberSlow}},

    // Replication and commits (member.cc, flow_control.cc, stall.cc).
    // Behind a stall, any member that waits would look slow.
    {CommitsStalled,              Usual,  never,   0s,      "performance",
                                                        AlertsAtOnce | KnownAtStart | NeverPlanned,
         /*suppresses=*/{MemberSlow, FlowControlHigh, CommitsSlow, LockWaitsHigh,
                         StatementsPilingUp}},
    {TableLocked,                 Usual,  0s,      never,   "performance", NeverPlanned,
         /*suppresses=*/{LockWaitsHigh, StatementsPilingUp}},
    // The agent has already seen the slowness last.
    {MemberSlow,                  Usual,  0s,      never,   "performance",
                                                            NeverPlanned | Ejectable},
    {MemberDistant,               Usual,  0s,      never,   "performance"},
    {FlowControlHigh,             Usual,  1min,    never,   "performance"},
    {MemberLagging,               Usual,  30s,     2min,    "performance"},
    // A single burst of conflicts shows for 40 s.
    {ConflictRateHigh,            Usual,  1min,    never,   "performance", SlowToFind},
    {ConflictRateHigh,            Severe, 1min,    2min},   // Several times the threshold.
    // A healthy member had 4,439 write sets queued right after a transfer (galera.md 6.2).
    {ReceiveQueueLong,            Usual,  5min,    never,   "performance"},
    {ReceiveQueueLong,            Severe, 0s,      1min},   // Very long, and growing.
    {DonorQueueLong,              Usual,  5min,    never,   "performance"},
    {ReplicationLatencyHigh,      Usual,  1min,    never,   "performance", SlowToFind},
    {ReplicationLatencyHigh,      Severe, 1min,    5min},   // Members may soon suspect each other.
    {GcacheTooSmall,              Usual,  5min,    never,   "performance"},

    // Clients (usability.cc, services.cc). Routes and proxies normally recover within seconds.
    {NoWriter,                    Usual,  0s,      10s,     "clients", NeverPlanned},
    {MemberReadOnly,              Usual,  0s,      never,   "clients", Unusable,
         /*suppresses=*/{MemberLeftClosed}},
    {MemberReadOnly,              Severe, never,   0s},     // It is the writer.
    {MemberStale,                 Usual,  0s,      never,   "clients", Unusable},
    {MemberStale,                 Severe, never,   0s},     // It is the writer.
    {MemberNotReplicating,        Usual,  never,   0s,      "clients", Unusable},
    {MemberRejectsQueries,        Usual,  never,   0s,      "clients", Unusable,
         /*suppresses=*/{LoginsRefused}},
    {SqlTooManyConnections,       Usual,  never,   0s,      "clients", Unusable,
         /*suppresses=*/{LoginsRefused}},
    {ClientPortUnreachable,       Usual,  never,   0s,      "clients", Unusable},
    {ClientPathBroken,            Usual,  never,   0s,      "clients"},
    {EndpointNotReady,            Usual,  never,   10s,     "clients"},
    {RoutingTablesUnusable,       Usual,  never,   0s,      "clients", Trait::None,
         /*suppresses=*/{LoginsRefused}},
    {ProxyDown,                   Usual,  10s,     1min,    "clients"},
    {ProxyDown,                   Severe, 0s,      1min},   // The agent cannot restart it.
    {VirtualIpUnavailable,        Usual,  0s,      never,   "clients"},
    {EventsNotRunning,            Usual,  0s,      never,   "clients"},
    {EventsHeld,                  Usual,  0s,      never,   "clients"},

    // Data (consistency.cc, catalog.cc, data.cc, data_check.cc).
    // All members normally report a view change within two samples.
    {ViewMismatch,                Usual,  10s,     30s,     "members"},
    // Within 12 s, a second reading of the sentinel table confirms the first.
    {CausalReadBehind,            Usual,  0s,      12s,     "data"},
    {CommittedRowsLost,           Usual,  never,   0s,      "data", Latches},
    {CommittedRowsLost,           Mild,   recheck, 12s},    // A silent member may have the rows.
    {DataInconsistent,            Usual,  never,   0s,      "data", Latches},
    {DataDiffers,                 Usual,  never,   0s,      "data", UniqueRows | KnownAtStart},
    {AccountsDiffer,              Usual,  never,   0s,      "data",
                                                            UniqueRows | UnfitDonor | SlowToFind},
    {SchemasDiffer,               Usual,  never,   0s,      "data",
                                                            UniqueRows | UnfitDonor | SlowToFind},
    {DataCorrupt,                 Usual,  never,   0s,      "data",
                                                        UnfitDonor | KnownAtStart | NeverPlanned,
         /*suppresses=*/{ClientErrors}},
    {DataCheckOverdue,            Usual,  0s,      never,   "data"},
    {DataCheckIncomplete,         Usual,  0s,      never,   "data"},
    {InconsistentDataSetAside,    Usual,  never,   0s,      "data"},
    // Only a warning, because a schema change is by far the likelier cause.
    {InterruptedDataSetAside,     Usual,  0s,      never,   "data"},
    {TablesNotReplicated,         Usual,  0s,      never,   "data", FailsVerify},
    {TablesNotReplicated,         Mild,   never,   never},  // skep.yaml allows such tables.
    {TablesWithoutPrimaryKey,     Usual,  never,   never,   "data"},

    // Quorums (quorum.cc, machines.cc).
    {MembersMissing,              Usual,  30s,     never,   "members", NoAlert | BlamesNodes},
    {MembersMissing,              Severe, 0s,      recheck},// No majority is serving.
    {ZoneHoldsQuorum,             Usual,  0s,      never,   "machines"},
    {ZoneHoldsQuorum,             Mild,   10min,   never},  // A member is out for maintenance.
    // Agents probe their Consul role every 10 s. One outdated result must not raise an alert.
    {ConsulQuorumLost,            Usual,  0s,      15s,     "consul", QuietInOutage | BlamesNodes,
         /*suppresses=*/{ConsulVotersMissing, ConsulNoLeader}},
    {ConsulVotersMissing,         Usual,  10s,     never,   "consul", QuietInOutage | BlamesNodes},
    {ConsulNoLeader,              Usual,  10s,     15s,     "consul", QuietInOutage},
    {ConsulLeaderFlapping,        Usual,  0s,      never,   "consul", QuietInOutage | SlowToFind},
    // They probe their swarm role only every 30 s, so these delays are longer.
    {SwarmQuorumLost,             Usual,  35s,     50s,     "swarm", QuietInOutage | BlamesNodes,
         /*suppresses=*/{SwarmManagersMissing, SwarmNoLeader}},
    {SwarmManagersMissing,        Usual,  45s,     never,   "swarm", QuietInOutage | BlamesNodes},
    {SwarmNoLeader,               Usual,  45s,     75s,     "swarm", QuietInOutage},

    // The classic swarm and Consul's catalog (services.cc).
    {SwarmManagerDown,            Usual,  0s,      never,   "classic-swarm"},
    {SwarmNoPrimary,              Usual,  0s,      never,   "classic-swarm"},
    {SwarmEngineUnhealthy,        Usual,  0s,      never,   "classic-swarm"},
    {ContainerNotRegistered,      Usual,  0s,      never,   "consul"},

    // Full outages that the service may not recover (policy/recovery/outage.cc).
    {RecoveryRequired,            Usual,  never,   0s,      "outage", SlowToFind},
    {OutageNodePaused,            Usual,  never,   0s,      "outage", SlowToFind},
    {OutageNodeNotInConfig,       Usual,  never,   0s,      "outage", SlowToFind},
    {OutageNodeUnreachable,       Usual,  never,   0s,      "outage", SlowToFind},

    // Credentials (expiry.cc, rotation.cc).
    {CertificateExpiring,         Usual,  0s,      never,   "certificates"},
    {CertificateExpiring,         Severe, never,   0s},     // Within days.
    {AuthorityExpiring,           Usual,  0s,      never,   "certificates"},
    {AuthorityExpiring,           Severe, never,   0s},     // Within weeks.
    {AuthorityKeyMissing,         Usual,  0s,      never,   "certificates"},
    {RotationUnfinished,          Usual,  0s,      never,   "certificates"},
    {RotationUnfinished,          Mild,   never,   never},  // Of the client CA: it may take weeks.
    {TokensNotRevoked,            Usual,  75s,     never,   "certificates"},

    // A live import (live_import.cc).
    // Another member takes over within seconds, and so does a replica reconnect.
    {ImportStopped,               Usual,  30s,     never,   "accounts"},
    {ImportStopped,               Severe, 0s,      never},  // It cannot continue by itself.
    // One large transaction causes a lag that passes by itself.
    {ImportLagging,               Usual,  5min,    never,   "accounts"},

    // The role of a paired cluster (site.cc). Normally the partner confirms it within seconds.
    {PrimaryUnconfirmed,          Usual,  0s,      15s,     "replicas", RefusesWrites},
    {PrimarySuperseded,           Usual,  never,   0s,      "replicas", NeverPlanned},
    {SiteRoleUnsettled,           Usual,  never,   1min,    "replicas", RefusesWrites},
    {MemberLeftOpen,              Usual,  never,   15s,     "replicas", OwnAlert | NeverPlanned},
    {MemberLeftClosed,            Usual,  30s,     never,   "replicas"},
    {MemberLeftClosed,            Severe, never,   15s},    // It is the writer.
    {SequencesOnPrimary,          Usual,  0s,      never,   "replicas", OwnAlert | NeverPlanned},
    {PrivilegedProcedures,        Usual,  0s,      never,   "replicas", NeverPlanned},

    // This cluster as a replica (replicas.cc). Mild and Severe depend on its lag.
    {ReplicaLagging,              Usual,  0s,      never,   "replicas", OwnAlert},
    {ReplicaLagging,              Severe, never,   0s},
    // Another member takes over within seconds, here or on the source.
    {ReplicaNotFollowing,         Mild,   30s,     10min},
    {ReplicaNotFollowing,         Usual,  0s,      10min,   "replicas"},
    {ReplicaNotFollowing,         Severe, never,   0s},
    {ReplicaSourceUnreachable,    Mild,   30s,     10min},
    {ReplicaSourceUnreachable,    Usual,  0s,      10min,   "replicas", OwnAlert},
    {ReplicaSourceUnreachable,    Severe, never,   0s},
    // It is on purpose, but must not be forgotten.
    {ReplicaStopped,              Usual,  1h,      never,   "replicas"},
    {ReplicaCannotApply,          Usual,  never,   0s,      "replicas", NeverPlanned},
    {ReplicaSeedRequired,         Usual,  never,   0s,      "replicas"},
    {ReplicaDiffers,              Usual,  never,   0s,      "replicas", OwnAlert | KnownAtStart},
    {ReplicaSeriesOlder,          Usual,  0s,      never,   "replicas"},

    // The replicas of this cluster (replicas.cc).
    {PairedReplicaSilent,         Usual,  0s,      never,   "replicas", OwnAlert | OfAnotherSite},
    {PairedReplicaSilent,         Mild,   never,   never},  // It has never reported.
    {PairedReplicaLagging,        Usual,  0s,      never,   "replicas", OwnAlert | OfAnotherSite},
    {PairedReplicaBroken,         Usual,  0s,      never,   "replicas", OwnAlert | OfAnotherSite},

    // The work of the coordinator and the operator (health_monitor.cc, machines.cc).
    {NodePaused,                  Usual,  never,   never,   "alerts"},
    {NodeInMaintenance,           Usual,  never,   never,   "alerts"},
    {AwaitingRestoredData,        Usual,  0s,      never,   "backups"},
    {OperationSuspended,          Usual,  0s,      never,   "operations"},
    {OperationBlocked,            Usual,  0s,      never,   "operations", OwnAlert | KnownAtStart},
    {MemberEjected,               Usual,  0s,      never,   "performance", OwnAlert},
    {ReplacementDue,              Usual,  never,   never,   "machines"},
    {ReplacementHeld,             Usual,  0s,      never,   "machines", OwnAlert | SlowToFind},
    {MachineKept,                 Usual,  0s,      never,   "machines", OwnAlert | KnownAtStart},
    {StandbyTookOver,             Usual,  0s,      never,   "alerts", OwnAlert | KnownAtStart},
  };
  // clang-format on
  return kTable;
}

namespace {

/// Returns the traits of a problem that no check raises, so that it has no row.
Trait traits_without_row(ReasonCode reason) {
  switch (reason) {
    // Agents find these, and choose their severity.
    case Reason::VolumeExhausted:
      return Trait::OwnAlert | Trait::NeverPlanned;
    case Reason::DataFileDeleted:
      return Trait::UnfitDonor;
    // The service adds these itself. Most are only alerts.
    case Reason::ClusterNotServing:
      return Trait::KnownAtStart | Trait::NeverPlanned;
    case Reason::NotMonitored:
    case Reason::ServicePortUnavailable:
    case Reason::NodeLost:
    case Reason::NodeRefused:
    case Reason::NodeNotServing:
    case Reason::StandbyMissing:
    case Reason::StandbyNotReady:
      return Trait::KnownAtStart;
    default:
      return Trait::None;
  }
}

}  // namespace

const ConditionRule* find_rule(ReasonCode reason, Grade grade) {
  const std::vector<ConditionRule>& table = condition_table();
  const auto found = std::ranges::find_if(table, [&](const ConditionRule& rule) {
    return rule.reason == reason && rule.grade == grade;
  });
  return found == table.end() ? nullptr : &*found;
}

bool has_trait(ReasonCode reason, Trait trait) {
  const ConditionRule* rule = find_rule(reason);
  const Trait traits = rule != nullptr ? rule->traits : traits_without_row(reason);
  return (traits | trait) == traits;
}

}  // namespace skep::coordinator
