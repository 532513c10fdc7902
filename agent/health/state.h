// The state that the health monitor shares with its probes.

#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agent/clients/server_state.h"
#include "agent/reconcilers/context.h"
#include "agent/workload/digests.h"
#include "agent/workload/episodes.h"
#include "agent/workload/history.h"
#include "agent/workload/latency.h"
#include "common/time.h"
#include "protocol/report/health.h"

namespace skep::agent {

enum class ProbeId : std::uint8_t {
  Member,
  Arbitrator,
  Container,
  Process,
  Consul,
  Docker,
  SwarmLeader,
  Manager,
  Disk,
  ThinPool,
  DataDirectory,
  Transfer,
  Sentinel,
  Commit,
  ServerErrors,
  ConnectionHolder,
  Link,
  Corruption,
  Sessions,
  Digests,
  Blocker,
  DiskWrite,
  CpuPressure,
  ServerState,
  Backup,
  SetAside,
};
inline constexpr std::size_t kProbeCount = static_cast<std::size_t>(ProbeId::SetAside) + 1;

/// Returns whether the probe waits for a server, a disk or a network that may be busy.
constexpr bool may_wait_long(ProbeId probe) {
  return probe == ProbeId::Sentinel || probe == ProbeId::Sessions || probe == ProbeId::Blocker ||
         probe == ProbeId::DiskWrite || probe == ProbeId::Digests || probe == ProbeId::Commit ||
         probe == ProbeId::ServerErrors || probe == ProbeId::Link || probe == ProbeId::Corruption ||
         probe == ProbeId::ConnectionHolder;
}

/// The work of CorruptionProbe. Tables are named as in protocol::TableCheck.
struct TableReads {
  struct Result {
    protocol::TableCheck check;
    Tick valid_until;
  };

  std::vector<std::string> suspects;  // Those that are still to be read, oldest first.
  std::string current;                // The one that is being read, if any.
  std::map<std::string, Result> results;
  bool is_coordinators_turn = false;  // Its suspects take turns with those above.
};

/// What is known about the current run of the MariaDB container. Reset when it starts or stops.
struct MemberRun {
  Tick started_at{};
  Tick applied_at{};  // When the seqno or `apply_work` last changed. Initially `started_at`.
  /// A sum of counters that move while the server applies one large write set or schema change.
  std::uint64_t apply_work = 0;
  /// The server may have served clients: it started before the agent, or recorded being Synced.
  bool may_have_served = false;
  bool synced = false;            // The server was seen Synced, and has stayed Primary since.
  std::optional<Tick> synced_at;  // When the server itself last reported Synced.
  bool paused = false;            // The container is frozen by `docker pause`.
  /// The server is joining and has no quorum, although wsrep_cluster_status may still say Primary.
  bool joiner_without_quorum = false;
  std::optional<std::string> sql_error;  // Set if the server listens but the SQL probe fails.
  database::ServerState server_state = database::ServerState::Unknown;  // Read while SQL fails.
  std::string fault;  // What is wrong with the container's configuration, for display.

  Bytes data_size;
  Bytes payload_size;  // The part of `data_size` that an SST copies.
  Bytes payload_rate;  // A moving average of its growth per second.
  std::optional<Tick> data_measured_at;
  std::int64_t data_modified = 0;       // DataDirectoryUsage::modified.
  std::optional<Tick> data_changed_at;  // When that or `data_size` last changed.
  bool sst_marker = false;              // The data directory contains the file sst_in_progress.
  bool sst_process = false;             // An SST script is running in the container.

  /// The last checksum of the replication test table (sentinel.h), and when it was read.
  std::optional<protocol::Sentinel> sentinel;
  Tick sentinel_at{};

  // Stalls (stall_probes.h).
  Tick committed_at{};                       // When the seqno last changed.
  std::optional<Tick> causal_read_since;     // CommitProbe has not returned.
  std::optional<Tick> commit_waiting_since;  // The process list shows a client's commit waiting.
  std::optional<Tick> blocked_since;
  Duration lock_wait{0};
  Duration row_lock_wait{0};  // Up to a second too long, as InnoDB reports only whole seconds.
  std::optional<protocol::Blocker> blocker;
  Tick blocker_since{};  // Each search since then has found the same one.

  std::optional<protocol::ConnectionHolder> connection_holder;
  TableReads table_reads;

  workload::History workload;
  workload::DigestHistory digests;
  std::optional<protocol::SessionSummary> sessions;
  std::vector<std::string> cpu_pressure_paths;  // Those that have not yet been found missing.
  std::optional<std::uint32_t> cpu_stall_percent;

  /// Some client has been waiting for a table or a row for longer than is normal under load.
  bool has_lock_waits() const { return std::max(lock_wait, row_lock_wait) >= Duration{1'500}; }
  /// The server accepts connections, does not answer the agent, and is not known to lack quorum.
  bool may_serve_unseen() const { return sql_error && !database::is_outside_primary(server_state); }
};

/// The history behind protocol::Outcomes. It outlasts a restart of the member.
struct OutcomeHistory {
  workload::EpisodeLog commit_pauses;
  workload::LatencyHistory commit_latency;
  workload::EpisodeLog disk_waits;
  workload::EpisodeLog lock_waits;
  std::optional<protocol::Blocker> last_lock_holder;
  workload::EpisodeLog server_errors;
  std::optional<protocol::ServerError> last_error;
  std::map<NodeId, workload::EpisodeLog> packet_loss;  // By peer.
  protocol::Peer probed_peer;                          // By the latest LinkProbe.
  bool probe_is_large = false;
  std::size_t link_probes = 0;
};

/// File system usage by name: "docker", "mysql" and "system".
struct Disks {
  std::map<std::string, std::uint32_t> percent;
  std::map<std::string, protocol::Volume> volumes;
};

struct HealthState {
  // Inputs.
  std::string socket;  // Path of MariaDB's socket.
  Context context;
  protocol::Stage stage = protocol::Stage::Enrolled;
  std::optional<Tick> view_changed_at;

  // Scheduling.
  std::array<Tick, kProbeCount> due{};      // When each probe runs next, indexed by ProbeId.
  std::array<Tick, kProbeCount> started{};  // When each probe last started.
  Tick awake_since{};            // The agent has been running without a pause since then.
  bool check_container = false;  // Docker must be asked whether the container is running.
  bool check_process = false;    // Docker and SQL both failed, so look for mariadbd.

  // MariaDB.
  std::optional<bool> container_running;  // Empty until it is known.
  bool start_unreported = false;          // The core has yet to learn of the container's start.
  bool pass_requested = false;            // The Galera reconciler should run.
  MemberRun run;
  protocol::GaleraSample member;
  std::optional<Tick> member_at;   // When the SQL probe produced `member`.
  bool socket_closed = false;      // Nothing was listening on `socket` at the last SQL probe.
  bool first_in_view = false;      // The first data member in the view writes sentinel rows.
  bool sentinel_missing = false;   // The sentinel table has to be created.
  std::uint32_t good_samples = 0;  // Consecutive samples in which the member was serving.
  /// The highest committed seqno seen under the cluster's own Galera state UUID, or -1.
  std::int64_t highest_seqno = -1;
  std::vector<protocol::SetAsideData> set_aside;
  OutcomeHistory outcomes;

  // The host.
  protocol::ConsulRole consul_role = protocol::ConsulRole::None;
  bool consul_leader = false;
  bool docker_responds = true;
  protocol::SwarmRole swarm_role = protocol::SwarmRole::None;
  std::string swarm_node;
  bool swarm_leader = false;
  protocol::ManagerStatus manager;
  Tick manager_changed_at{};
  Disks disks;
  std::optional<Tick> disk_write_since;  // DiskWriteProbe has not returned.
  bool docker_uses_thin_pool = false;
  Disks pool;  // The thin pool, as "pool" and "pool_metadata".
  std::optional<protocol::BackupStatus> backup;
  std::uint32_t missed_backup_probes = 0;

  bool running() const { return container_running.value_or(false); }
  bool arbitrator() const { return context.spec.is_arbitrator(); }
  bool prepared() const { return stage >= protocol::Stage::Prepared; }
  /// Returns whether the spec asks for a running member.
  bool member_expected() const;
  void schedule(ProbeId probe, Tick when) { due[static_cast<std::size_t>(probe)] = when; }
  Tick started_at(ProbeId probe) const { return started[static_cast<std::size_t>(probe)]; }
  /// Records whether the container runs. A change begins a new MemberRun.
  void set_running(bool is_running, Tick now);
};

}  // namespace skep::agent
