// The files, configuration and containers of a Galera member. Shared by the position and member
// reconcilers and the health probes. Pure.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/clients/docker.h"
#include "common/result.h"
#include "protocol/messages.h"
#include "protocol/node_spec.h"

namespace skep::agent::database {

constexpr std::string_view kConfigPath = "/etc/skep/galera/skep.cnf";
constexpr std::string_view kPasswordPath = "/etc/skep/galera/root_password";
/// The host path of the start program: the container's entry point, which checks the data and then
/// launches MariaDB (packaging/database/README.md).
constexpr std::string_view kStartProgram = "/opt/skep/share/database-start";
/// The start program inside the container.
constexpr std::string_view kEntrypoint = "/skep/start";
/// MariaDB runs this program at each view change. It is mounted at /skep/notify.
constexpr std::string_view kNotifyProgram = "/opt/skep/share/wsrep-notify";
/// The datagram socket on which wsrep-notify wakes the agent.
constexpr std::string_view kNotifySocket = "/run/skep/mysqld/skep-notify.sock";
constexpr std::string_view kSocketDirectory = "/run/skep/mysqld";
constexpr std::string_view kSocket = "/run/skep/mysqld/mysqld.sock";
/// Caches the result of position recovery. It is removed before the member starts.
constexpr std::string_view kPositionPath = "/var/lib/skep/position";
constexpr std::string_view kRecoverContainer = "skep-recover";
/// The UID of `mysql`, in both Skep's image and the official one.
constexpr std::uint32_t kMysqlUser = 999;

std::string container_name(const protocol::NodeSpec& spec);  // "db-sw1"
std::string data_directory(const protocol::NodeSpec& spec);
/// Returns the directory of the files that direct the start program: `token` (a single-use order,
/// such as to bootstrap), `epoch` (the number of the last bootstrap attempt that the member took
/// part in) and `history` (the cluster UUID that the data must have).
std::string control_directory(const protocol::NodeSpec& spec);

using protocol::parse_position;
using protocol::Position;

/// The contents of grastate.dat (galera.md 2.1).
struct SavedState {
  Position position;
  bool safe_to_bootstrap = false;
};

/// Returns nullopt unless the text has a valid UUID and seqno.
std::optional<SavedState> parse_grastate(std::string_view text);

/// The seqnos of a member that was ahead of the cluster that it met, for example after a partition.
/// Galera stops such a member and zeroes its UUID ("Reversing history"), although its data is
/// intact. The agent saves this record in the data directory so that the position can still be
/// recovered.
struct Ahead {
  /// The member's seqno.
  std::int64_t own = -1;
  std::int64_t cluster = -1;  // The cluster's seqno, which is the last that both histories share.
  bool operator==(const Ahead&) const = default;
};
/// The file in the data directory that stores Ahead.
constexpr std::string_view kAheadName = "skep-ahead";
/// Parses "OWN CLUSTER\n". Returns nullopt for any other format, or unless OWN > CLUSTER.
std::optional<Ahead> parse_ahead(std::string_view text);
std::string serialize(const Ahead& ahead);
/// Writes skep-ahead. The start program removes it again if the member had only received the
/// surplus write sets and not applied them (galera.md 2.9).
ReplaceFile write_ahead_marker(const protocol::NodeSpec& spec, const Ahead& ahead);

/// Galera's cache of recent write sets for IST. Deleting it loses no rows.
constexpr std::string_view kGcacheName = "galera.cache";

/// Labels a container that mounts the entire volume and can thus set data aside by renaming it.
constexpr std::string_view kVolumeLabel = "skep.volume";

/// Marks data that was intact when the member started. A starting SST deletes the file, so its
/// presence shows that a requested SST never began (packaging/database/README.md).
constexpr std::string_view kIntactName = "skep-whole";
/// Recreates sst_in_progress, which the SST script deletes if it times out waiting for a donor. The
/// start program restores the member's UUID only if that marker exists.
ReplaceFile restore_sst_marker(const protocol::NodeSpec& spec);

/// The start program's marker for a member that died during DDL. The member has every row up to its
/// position, but may or may not have the schema change (galera.md 2.7). It may bootstrap, but can
/// join only by SST.
constexpr std::string_view kInterruptedDdlName = "skep-unsure";
/// InnoDB creates this file when it opens a database and deletes it on a clean shutdown.
constexpr std::string_view kTempTablespaceName = "ibtmp1";
/// Returns whether a stopped member died during DDL. `names` lists its data directory.
/// Also true for inconsistent data, which likewise has a position but is unfit for IST.
bool has_interrupted_ddl(const std::vector<std::string>& names,
                         const std::optional<SavedState>& saved);

/// Returns whether `names` lists a database without Galera state or an SST marker, such as a
/// restored backup. An interrupted first bootstrap looks the same; the caller must rule that out.
bool is_non_galera_database(const std::vector<std::string>& names);

/// Returns MariaDB's configuration file. Position recovery uses the same file.
std::string config_text(const protocol::NodeSpec& spec, const protocol::HostFacts& host);

/// Returns a hash of everything whose change requires a restart: settings, image, volume and
/// network. Peer addresses are excluded, because a running member learns them from the cluster.
std::string config_fingerprint(const protocol::NodeSpec& spec, const protocol::HostFacts& host);

/// Returns the MariaDB container. Its definition never bootstraps or sets a start position.
docker::ContainerSpec member_container(const protocol::NodeSpec& spec,
                                       const protocol::HostFacts& host);

/// Returns a container that prints `recovered UUID:SEQNO` and exits. It is labeled with
/// `generation`, the number of the coordinator's recovery request.
docker::ContainerSpec recovery_container(const protocol::NodeSpec& spec, std::uint64_t generation);
constexpr std::string_view kGenerationLabel = "skep.recovery-generation";

/// Returns the position in the last `recovered` line of that container's log, if any.
std::optional<Position> recovered_position(const std::vector<std::string>& log);

/// Returns whether a log line announces Synced (galera.md 1.4). Clients can forge the line: use it
/// only to trigger a probe.
bool is_synced_line(std::string_view line);

}  // namespace skep::agent::database
