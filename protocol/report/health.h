// The health sample that each agent sends periodically.

#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "common/units.h"
#include "protocol/backup/status.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/report/catalog.h"
#include "protocol/report/outcomes.h"
#include "protocol/report/precondition_status.h"
#include "protocol/report/routing_status.h"
#include "protocol/report/site_status.h"
#include "protocol/report/stall.h"
#include "protocol/report/table_check.h"
#include "protocol/report/workload.h"
#include "protocol/spec/live_import.h"
#include "protocol/spec/manager.h"
#include "protocol/spec/task.h"
#include "protocol/stage.h"

namespace skep::protocol {

/// Replication load (galera.md 6.2). The first two values are totals since the server started.
struct GaleraLoad {
  std::int64_t conflicts = 0;       // Certification failures and brute-force aborts.
  std::int64_t write_sets = 0;      // Replicated plus received.
  std::uint32_t receive_queue = 0;  // The current length, in write sets.
  std::uint32_t send_queue = 0;
  std::uint32_t latency_us = 0;  // The recent average group communication latency.
  bool operator==(const GaleraLoad&) const = default;
};

/// An incoming state transfer. It is observed through files and processes, as SQL is unavailable.
struct GaleraTransfer {
  bool in_progress = false;  // sst_in_progress exists, or a wsrep_sst_* script is running.
  Bytes bytes;               // The size of the data directory.
  Duration stalled{0};       // The time since the member last wrote data or applied a write set.
  Bytes payload{};           // The part of `bytes` that an SST copies. Donors report it too.
  Bytes rate{};              // The recent growth of `payload` per second.
  bool operator==(const GaleraTransfer&) const = default;
};

/// A summary of the sentinel table, a small table to which one member regularly adds a row. Each
/// member reads it after applying all earlier writes (wsrep_sync_wait). The coordinator compares
/// the summaries of all members to detect inconsistent data.
struct Sentinel {
  std::uint64_t heartbeat = 0;  // The number of the newest row.
  std::uint32_t rows = 0;
  std::string digest;           // A checksum of all rows.
  std::int64_t committed = -1;  // wsrep_last_committed when the table was read.
  Duration age{0};              // The time since the table was read.
  bool operator==(const Sentinel&) const = default;
};

/// What a running member that is not Synced is doing.
enum class GaleraPhase : std::uint8_t {
  None,  // Synced, or not running.
  Starting,
  Sst,
  Ist,
  CatchingUp,
  Donating,
  Unresponsive,  // The server listens, but the SQL probe fails.
};

constexpr EnumNames<7> enum_names(GaleraPhase) {
  return {"none", "starting", "sst", "ist", "catching_up", "donating", "unresponsive"};
}

/// The status of the node's MariaDB server. Most fields come from its wsrep status variables.
/// An arbitrator never answers. Its `size` is that of its last Primary view, or 0 until it joins.
struct GaleraSample {
  bool container_running = false;
  bool answered = false;  // The SQL probe succeeded. False during SST.
  /// The server accepts connections but fails the probe (connection limit, overload or hang), and
  /// was last known to be Primary. It may still be serving clients, so do not treat it as down.
  bool may_serve = false;
  std::string state;  // wsrep_local_state_comment
  std::string cluster_status;
  std::string state_uuid;
  std::uint32_t size = 0;
  std::uint32_t arbitrators = 0;  // How many of the `size` members are arbitrators.
  std::int64_t last_committed = -1;
  bool ready = false;
  GaleraPhase phase = GaleraPhase::None;
  std::string probe_error;  // For display: why the phase is Unresponsive.
  std::uint64_t view = 0;   // wsrep_cluster_conf_id, which is equal on all members of a view.
  std::string fault;        // For display: what went wrong with the current start, if anything.
  GaleraLoad load;
  GaleraTransfer transfer;
  std::optional<Sentinel> sentinel;  // Unset if not read since the server started.
  bool operator==(const GaleraSample&) const = default;
};

/// The usage of one file system.
struct Volume {
  Bytes size;
  Bytes used;
  /// What is neither used nor available for files, such as the unused metadata space of btrfs.
  Bytes reserved{};
  Bytes available() const {
    return {size.count - std::min(size.count, used.count + reserved.count)};
  }
  bool operator==(const Volume&) const = default;
};

/// None means that Consul does not respond, or that the node is not in its Raft configuration.
enum class ConsulRole : std::uint8_t { None, NonVoter, Voter };

constexpr EnumNames<3> enum_names(ConsulRole) {
  return {"none", "non-voter", "voter"};
}

/// None means that Docker does not respond, or that the node is not an active swarm member.
enum class SwarmRole : std::uint8_t { None, Worker, Manager };

constexpr EnumNames<3> enum_names(SwarmRole) {
  return {"none", "worker", "manager"};
}

/// A data directory that was set aside before its member took an SST (set_aside.h).
struct SetAsideData {
  std::string path;   // Absolute, on the node.
  std::string table;  // Empty if unknown. It comes from MariaDB's log, so it is for display only.
  bool needs_acknowledgement = false;  // Skep set it aside by itself, perhaps unnoticed.
  std::string name() const { return path.substr(path.rfind('/') + 1); }
  bool operator==(const SetAsideData&) const = default;
};

/// A periodic probe that has been failing or hanging. Its part of the sample is absent or old.
struct FailingProbe {
  std::string name;      // "disk", "sentinel"
  Duration duration{0};  // The time since the first attempt that did not succeed began.
  std::string error{};   // For display. Empty if no attempt has ended.
  bool operator==(const FailingProbe&) const = default;
};

/// A point in the history of the coordinator's ledger. Later ones compare greater.
struct LedgerVersion {
  Term term = 0;
  /// Counts the ledger's lasting changes. It stays 0 in a cluster that has never had a standby.
  std::uint64_t revision = 0;
  auto operator<=>(const LedgerVersion&) const = default;
};

/// Agent to coordinator: a complete health sample, never a delta.
struct Health {
  std::string boot_id;
  std::uint64_t sequence = 0;
  Duration age{0};  // The time since MariaDB was last probed.
  /// The version of the spec that the agent follows. Zero if none has arrived since it started.
  Generation generation = 0;
  Stage stage = Stage::Enrolled;  // The highest stage whose reconcilers are all ready.
  GaleraSample galera;
  ConsulRole consul_role = ConsulRole::None;
  bool consul_leader = false;
  SwarmRole swarm_role = SwarmRole::None;
  bool swarm_leader = false;
  std::map<std::string, std::uint32_t> disk_percent;  // Usage by volume name.
  Duration clock_offset{0};
  std::uint32_t good_samples = 0;         // Consecutive samples in which the member was serving.
  std::map<std::string, Volume> volumes;  // "docker", "mysql"
  bool engine_responsive = true;          // False if Docker failed to answer a recent probe.
  std::string engine_fault;  // For display: why Docker cannot start containers. Empty if it can.
  std::vector<std::string> drift;  // For display: differences from the spec that remain unrepaired.
  std::vector<SetAsideData> set_aside;
  std::optional<TaskStatus> task;  // The task in the agent's spec, once it has started.
  RoutingStatus routing;
  PreconditionStatus preconditions{};
  std::optional<Catalog> catalog{};  // Unset until the running server has been scanned.
  ManagerStatus manager{};
  /// For display: why containers are not registered in Consul.
  std::vector<std::string> registration_problems{};
  /// Unset if the node makes no backups, or its backup service is only just starting.
  std::optional<BackupStatus> backup{};
  std::optional<Workload> workload{};  // Set if `galera.answered`.
  std::vector<FailingProbe> failing_probes{};
  /// Set during a live import, while the member is part of the Primary Component.
  std::optional<ImportStatus> live_import{};
  /// Set if the cluster is or was paired, and the member is part of the Primary Component.
  std::optional<SiteStatus> site{};
  StallReport stall{};
  /// The ledger that the agent follows, according to its PersistentState on disk.
  LedgerVersion ledger{};
  InstanceId instance{};
  Outcomes outcomes{};
  std::vector<TableCheck> table_checks{};  // Since the server started. Usually empty.
  std::optional<Utc> time{};               // When the sample was sent, by the node's own clock.
  bool operator==(const Health&) const = default;
};

/// The Raft groups of a cluster. Only swarm mode has the second one.
enum class RaftGroup : std::uint8_t { Consul, Swarm };

/// Returns "Consul" or "the swarm", for messages.
std::string describe_group(RaftGroup group);

/// Returns true if the node votes in `group`: as a Consul voter or as a swarm manager.
bool is_voter(const Health& health, RaftGroup group);
bool is_leader(const Health& health, RaftGroup group);

/// Returns text for display, such as "IST". The text is empty for None.
std::string describe_phase(const GaleraSample& sample);

}  // namespace skep::protocol
