#include "coordinator/render/status/remedies.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "common/reasons/backup.h"
#include "common/reasons/certificates.h"
#include "common/reasons/galera.h"
#include "common/reasons/health.h"

namespace skep::coordinator {
namespace {

struct UsualRemedy {
  ReasonCode reason;
  const char* cause;
  const char* command;  // Never one that can lose data: the runbook has those, with their checks.
};

constexpr std::string_view kNodePlaceholder = "NODE";

constexpr UsualRemedy kUsualRemedies[]{
    // The whole cluster.
    {Reason::MembersMissing, "A member is stopped, starting or cut off.", "skep status"},
    {Reason::ViewMismatch, "The network is unstable, or the members have split into two clusters.",
     "skep verify  # compare the members' views"},
    {Reason::CausalReadBehind,
     "A member lacked committed transactions, so its reads can be out of date.",
     "skep verify --data  # check replication and compare the data"},
    {Reason::DataInconsistent, "Replication has skipped something, so your tables may differ too.",
     "skep verify --data"},
    {Reason::CommittedRowsLost,
     "The cluster was started from an old node, or its disks lost writes.",
     "skep set-aside list  # stop the applications, then look for the missing rows"},
    {Reason::TablesNotReplicated,
     "These tables do not use InnoDB, so each member has its own rows.",
     "skep verify --data  # see what differs before you convert them"},
    {Reason::TablesWithoutPrimaryKey, "Other members must scan such a table for each changed row.",
     "skep sql NODE  # add a primary key with ALTER TABLE"},
    {Reason::ConsulQuorumLost, "Too few Consul servers are running and connected.", "skep verify"},
    {Reason::ConsulVotersMissing, "A Consul server is stopped or cut off.", "skep verify"},
    {Reason::ConsulNoLeader, "The Consul servers cannot reach each other, or cannot write to disk.",
     "skep logs NODE --container consul"},
    {Reason::ConsulLeaderFlapping,
     "Servers miss heartbeats because of packet loss, slow disks or busy CPUs.",
     "skep ssh NODE -- vmstat 1 5  # repeat for each node"},
    {Reason::SwarmQuorumLost,
     "Too few managers are available, so a member that stops cannot start.", "skep verify"},
    {Reason::SwarmManagersMissing, "Docker is stopped or cut off on a manager.", "skep verify"},
    {Reason::SwarmNoLeader, "The managers cannot reach each other, or cannot write to disk.",
     "skep ssh NODE -- journalctl -u docker -n 100"},
    {Reason::CertificateExpiring, "Certificates are renewed only by the service or by `skep up`.",
     "skep up  # if the certificate is your own, replace its files first"},
    {Reason::CertificateExpired, "Certificates are renewed only by the service or by `skep up`.",
     "skep up  # if the certificate is your own, replace its files first"},
    {Reason::NoBackups, "No repository is configured, so nothing can undo a wrong DELETE.",
     "skep up  # after you have set backup.repository in skep.yaml"},
    {Reason::NotMonitored, "The service cannot watch the cluster. The database is not affected.",
     "sudo journalctl -u 'skep-coordinator@*' -n 50"},
    // A member.
    {Reason::MemberDown, "The member has exited or was stopped.", "skep logs NODE"},
    {Reason::MemberUnresponsive,
     "MariaDB is in crash recovery, or its disk or memory is overloaded.", "skep logs NODE"},
    {Reason::MemberNotPrimary, "The member cannot reach a majority, so it rejects queries.",
     "skep check  # test the network between the nodes"},
    {Reason::MemberNotSynced, "The member is joining, donating or desynced.", "skep logs NODE"},
    {Reason::MemberUuidMismatch, "The member is in another cluster of the same name.",
     "skep verify"},
    {Reason::MemberStartUnsafe, "The container bypasses position recovery at its next start.",
     "skep logs NODE"},
    {Reason::MemberProbeStale, "The agent's probe hangs, usually on the disk.",
     "skep ssh NODE -- dmesg"},
    {Reason::MemberLagging, "A lock or overload delays the member's replication.", "skep top"},
    {Reason::WsrepNotReady, "The member is joining, or has had a replication error.",
     "skep logs NODE"},
    {Reason::ArbitratorNotVoting, "The members have dropped the arbitrator.", "skep logs NODE"},
    {Reason::TransferStalled, "A disk is full, or the network drops large packets.", "skep check"},
    {Reason::ConflictRateHigh,
     "Applications write the same rows on several members, or schema changes abort their work.",
     "skep top  # see where the commits are, and send them to the writer port"},
    {Reason::ReceiveQueueLong, "Writes arrive faster than the member applies them.", "skep top"},
    {Reason::DonorQueueLong, "The member falls behind while it is a donor or desynced.",
     "skep top"},
    {Reason::ReplicationLatencyHigh, "The network loses packets, or a link or CPU is saturated.",
     "skep ssh NODE -- vmstat 1 5"},
    {Reason::GcacheTooSmall,
     "At this rate of writes, a member that restarts would need a full copy.",
     "skep plan  # after you have raised galera.gcache in skep.yaml"},
    {Reason::AwaitingRestoredData, "The node has not joined since the restore.", "skep up"},
    // A host.
    {Reason::VolumeAlmostFull, "Data, logs or images have outgrown the volume.",
     "skep ssh NODE -- df -h"},
    {Reason::VolumeFillingUp, "A bulk load or an old transaction may be using the space.",
     "skep top"},
    {Reason::ClockSkew, "The nodes do not follow the same time servers.",
     "skep ssh NODE -- timedatectl"},
    {Reason::ClockUnsynchronized, "No time server answers.", "skep ssh NODE -- timedatectl"},
    {Reason::DockerUnresponsive, "Docker hangs, usually on a full or failing disk.",
     "skep ssh NODE -- journalctl -u docker -n 100"},
    {Reason::DockerCannotStartContainers, "A volume may be full, or containerd may have failed.",
     "skep ssh NODE -- journalctl -u docker -n 100"},
    {Reason::DriftDetected, "Something that Skep manages was changed by hand.", "skep plan"},
};

}  // namespace

void add_usual_remedy(ReasonCode reason, const NodeId& node, Explanation& explanation) {
  const UsualRemedy* remedy = std::ranges::find(kUsualRemedies, reason, &UsualRemedy::reason);
  const bool known = remedy != std::end(kUsualRemedies);
  if (known && explanation.cause.empty()) explanation.cause = remedy->cause;
  if (reason == Reason::None || !explanation.fix.empty()) return;
  std::string command = known ? remedy->command : "skep events  # show what happened";
  if (const auto at = command.find(kNodePlaceholder); at != std::string::npos)
    command.replace(at, kNodePlaceholder.size(), node.value);
  explanation.fix = {command, "Look up " + std::string(to_string(reason)) +
                                  " in the user guide's runbook for further steps."};
}

}  // namespace skep::coordinator
