// Observes the Galera member: its files, container, wsrep status, Consul records and peers.
//
// The start program is the container's entry point, which the agent directs through files in the
// control directory. A view is a Galera membership: the "saved" one is in gvwstate.dat, and the
// "published" one is in Consul (last_view.h).

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/database.h"
#include "agent/clients/last_view.h"
#include "agent/clients/server_state.h"
#include "agent/datadir/contents.h"
#include "agent/datadir/reversal.h"
#include "agent/datadir/space.h"
#include "agent/effects/effect.h"
#include "agent/reconcilers/galera/member/reload.h"
#include "agent/reconcilers/galera/member/status.h"
#include "agent/reconcilers/shared/crash_counters.h"
#include "agent/reconcilers/shared/start_attempts.h"
#include "common/ids.h"
#include "common/result.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::galera {

/// Counts the starts that failed on the port or the network since Docker started.
constexpr std::string_view kStartAttemptsPath = "/run/skep/port-held";
/// Holds the start time of the last container that the agent asked to shut down.
constexpr std::string_view kStopRequestPath = "/run/skep/stop-requested";
/// The Consul service that lists the serving members for other agents. Clients do not use it.
constexpr std::string_view kService = "galera";

struct Crashes {
  std::uint32_t consecutive = 0;
  std::string finished_at;  // The exit time of the last crash that was counted.
};

/// Peers grouped by the state of their client port. Entries are node names, or else addresses.
struct Ports {
  std::vector<std::string> open;
  std::vector<std::string> closed;       // MariaDB is stopped, or has not joined a cluster yet.
  std::vector<std::string> unreachable;  // The host is down or partitioned.
};

struct Facts {
  std::optional<std::string> config;
  /// control/token: a single-use order to the start program, such as to bootstrap or force an SST.
  std::optional<std::string> token;
  std::string pinned_uuid;  // The only UUID that the start program accepts.
  std::optional<Crashes> crashes;
  CertificateRevisions certificates;
  datadir::Contents data;
  /// control/epoch: the number of the last bootstrap attempt that this member performed or joined.
  Epoch started_epoch = 0;
  /// Whether a recovered position is cached in database::kPositionPath.
  bool has_saved_position = false;
  bool has_control_directory = false;
  bool has_socket_directory = false;
  bool bootstrapping = false;  // The first bootstrap began here and is not confirmed yet.
  /// Galera's report that the stopped member was ahead, until it is moved to a marker file.
  std::optional<datadir::Reversal> reversal;
  bool data_exists = false;
  bool lost_vote = false;           // MariaDB's status file reports a lost consistency vote.
  bool ran_without_errors = false;  // That file exists, and lists no error.
  std::vector<std::string> volume;  // The names next to the data directory.
  datadir::Space space;             // Only read if the data has to be set aside.
  /// Consul lists a serving member. Probed together with `space`.
  bool donor_available = false;
  database::ServerState server_state = database::ServerState::Unknown;
  bool replication_failed = false;  // It has left the cluster or lost its appliers (galera.md 2.8).
  bool ist_without_quorum = false;  // It is in an IST, and its component has no quorum.
  /// SQL is unavailable, and wsrep-notify recorded that the member left the Primary Component.
  bool outside_primary = false;
  docker::Info info;
  std::optional<docker::Network> network;
  std::optional<docker::Container> member;
  /// The temporary container that recovers the position (UUID and seqno) from the data.
  std::optional<docker::Container> recovery;
  LastView view;
  /// Consul lists a serving member, or did not respond. Probed only outside the cluster.
  bool others_serve = false;
  /// The client ports of evicted_peers(). Probed while this member is stopped.
  Ports evicted_peers;
  /// The client ports of view_peers(). Probed while this member is not serving.
  Ports view_peers;
  /// The container's log since its last start. It is only for display, as clients can forge it.
  std::vector<std::string> log;
  std::optional<Status> status;  // Empty if the status query failed.
  bool listens = false;          // Its socket accepts connections, even if queries fail.
  /// The agent hit max_connections, and the member is not known to lack quorum.
  bool too_many_connections = false;
  /// MariaDB denied the agent's login, and the member is not known to lack quorum.
  bool locked_out = false;
  /// Whether the member is registered in Consul as kService. Nullopt if Consul did not respond.
  std::optional<bool> registered;
  /// Consul maintains a service with the token that registered it, even after a rotation.
  std::string registered_token_version;
  bool stop_requested = false;   // The agent has asked the running server to shut down.
  Bytes written{};               // By that server, since it started.
  StartAttempts start_attempts;  // From kStartAttemptsPath.
  bool port_open = false;        // Something listens on the client port of the stopped member.

  /// Returns whether Docker failed the last start because the client port was taken.
  bool has_port_conflict() const {
    // Docker has one message for another container and one for a host process. The latter has
    // "bind" before the colon until Docker 27, and the port from Docker 28.
    const auto mentions = [this](const char* text) {
      return member->error.find(text) != std::string::npos;
    };
    return member && !member->running() &&
           (mentions("port is already allocated") || mentions(": address already in use"));
  }
  /// Returns whether the member has stopped replicating and cannot serve until it is restarted.
  bool is_defunct() const {
    return replication_failed && (status ? !status->is_serving() : listens && outside_primary);
  }
  bool running() const { return member && member->running(); }
  /// Returns whether the data directory is complete and has a cluster UUID.
  bool has_state() const { return data.kind == datadir::Kind::Member && data.has_uuid(); }
};

std::vector<Effect> probes(const protocol::NodeSpec& spec);
/// Returns the probes that depend on the container's state: log, SQL status, peers and free space.
std::vector<Effect> follow_up_probes(const protocol::NodeSpec& spec,
                                     std::span<const EffectResult> results);
/// Parses the results of both sets of probes. Fails if Docker or a required file could not be read.
/// An unresponsive MariaDB, Consul or peer is not an error.
Result<Facts> read(const protocol::NodeSpec& spec, std::span<const EffectResult> results);

std::string serialize(const Crashes& crashes);

/// Returns whether the member has yet to open its socket. Until then it ignores SIGTERM and has
/// committed nothing. False for a member that closed its socket to shut down.
bool ignores_signals(const Facts& facts);

/// Returns whether the member is waiting for other members, before opening InnoDB (galera.md 1.4).
bool is_connecting(const Facts& facts);

}  // namespace skep::agent::galera
