// Database: what a member is made of (files, configuration, containers), shared by
// the rooms that look at its data and the one that runs it.  Pure.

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
constexpr std::string_view kStartProgram = "/opt/skep/share/database-start";
/// The start program inside the container.
constexpr std::string_view kEntrypoint = "/skep/start";
/// Called by the server at each change of its view; in the container /skep/notify.
constexpr std::string_view kNotifyProgram = "/opt/skep/share/wsrep-notify";
/// Where that tells the agent; in the container beside the server's socket.
constexpr std::string_view kNotifySocket = "/run/skep/mysqld/skep-notify.sock";
constexpr std::string_view kSocketDirectory = "/run/skep/mysqld";
constexpr std::string_view kSocket = "/run/skep/mysqld/mysqld.sock";
/// The position found for a census; gone before the member may start.
constexpr std::string_view kPositionPath = "/var/lib/skep/position";
constexpr std::string_view kRecoverContainer = "skep-recover";
/// mysql in our image as in the official one.
constexpr std::uint32_t kMysqlUser = 999;

std::string container_name(const protocol::NodeSpec& spec);  // "db-sw1"
std::string data_directory(const protocol::NodeSpec& spec);
std::string control_directory(const protocol::NodeSpec& spec);

/// "UUID:SEQNO".
using protocol::parse_position;
using protocol::Position;

/// grastate.dat, as the provider writes it (galera.md 2.1).
struct SavedState {
  Position position;
  bool safe_to_bootstrap = false;
};

std::optional<SavedState> parse_grastate(std::string_view text);

/// It stood further than the group that it met.  Galera goes back to where that group stands, ends
/// the member and makes it disown its state (seen after a partition, when those who had gone on
/// without the rest came back with it; tests/e2e/walks/loss/43-reversal).  The agent keeps it
/// beside the data, which are whole: from there on the position is found like any other.
struct Ahead {
  std::int64_t own = -1;
  std::int64_t cluster = -1;  // up to here both histories are one
  bool operator==(const Ahead&) const = default;
};
constexpr std::string_view kAheadName = "skep-ahead";
/// "OWN GROUP\n", strict.
std::optional<Ahead> parse_ahead(std::string_view text);
std::string serialize(const Ahead& ahead);
/// Writes skep-ahead. The start program removes it again if the member had only received the
/// surplus write sets and not applied them (galera.md 2.9).
ReplaceFile write_ahead_marker(const protocol::NodeSpec& spec, const Ahead& ahead);

/// The latest write sets, kept for whoever missed them.  No row is in it alone.
constexpr std::string_view kGcacheName = "galera.cache";

/// The container has the whole volume, so that data can be put aside there by renaming them.
constexpr std::string_view kVolumeLabel = "skep.volume";

/// Beside the data of a member that started with a state: a transfer that it has asked for and that
/// never began has cost it nothing.  Gone as soon as one begins (packaging/database/README.md).
constexpr std::string_view kIntactName = "skep-whole";
/// What the start program wants to see before it gives the state back.  A transfer's script that
/// waited too long for a donor ends in order, and takes this away with it.
ReplaceFile restore_sst_marker(const protocol::NodeSpec& spec);

/// A member that ends in a schema change has disowned its state, and has every row up to its
/// position; whether it has that change, too, nobody knows (galera.md 2.7).  So it may seed, and
/// joins by a whole copy only.  The start program keeps that beside the data.
constexpr std::string_view kInterruptedDdlName = "skep-unsure";
/// InnoDB makes it once it has opened a database, and removes it at an orderly end.
constexpr std::string_view kTempTablespaceName = "ibtmp1";
/// By the names in the data folder of a member that does not run.
/// Also true for inconsistent data, which likewise has a position but is unfit for IST.
bool has_interrupted_ddl(const std::vector<std::string>& names, const std::optional<SavedState>& saved);

/// By the names in the data folder: a database that no member and no transfer left there, as a
/// backup is.  Only a first seed that was cut leaves the like (packaging/database/README.md).
bool is_non_galera_database(const std::vector<std::string>& names);

/// The whole configuration file; the same settings serve for a recovery.
std::string config_text(const protocol::NodeSpec& spec, const protocol::HostFacts& host);

/// Of what a running member would have to be restarted for: the file without the
/// addresses of the others, which it learns from the group, image and port.
std::string config_fingerprint(const protocol::NodeSpec& spec, const protocol::HostFacts& host);

docker::ContainerSpec member_container(const protocol::NodeSpec& spec, const protocol::HostFacts& host);

/// Prints `recovered UUID:SEQNO` and ends.  `round` is told by its label.
docker::ContainerSpec recovery_container(const protocol::NodeSpec& spec, std::uint64_t generation);
constexpr std::string_view kGenerationLabel = "skep.recovery-generation";

/// The position that a recovery's log ends with.
std::optional<Position> recovered_position(const std::vector<std::string>& log);

/// Returns whether a log line announces Synced (galera.md 1.4). Clients can forge the line: use it
/// only to trigger a probe.
bool is_synced_line(std::string_view line);

}  // namespace skep::agent::database
