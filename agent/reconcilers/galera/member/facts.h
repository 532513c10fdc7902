// Everything that is looked at before a member is started, followed, stopped or taken off.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/database.h"
#include "agent/clients/server_state.h"
#include "agent/datadir/reversal.h"
#include "agent/effects/effect.h"
#include "agent/reconcilers/galera/member/last_view.h"
#include "agent/reconcilers/shared/start_attempts.h"
#include "common/ids.h"
#include "common/result.h"
#include "protocol/node_spec.h"

namespace skep::agent::galera {

/// How often the member ended badly in a row, and which end was counted last.  In memory, as all
/// that is counted before a start: a full system disk is no reason to leave a member down.
constexpr std::string_view kCrashesPath = "/run/skep/crashes";
/// The engine kept the member's port or network from it, so often in one run of the engine.
constexpr std::string_view kStartAttemptsPath = "/run/skep/port-held";
constexpr std::string_view kService = "mariadb";

struct Crashes {
  std::uint32_t consecutive = 0;
  std::string finished_at;  // of the last that was counted
};

/// wsrep status, as the member itself says (galera.md 1.5).
struct Status {
  std::string state;  // "Synced"
  std::string cluster_status;
  std::string state_uuid;
  std::uint32_t size = 0;
  std::int64_t last_committed = -1;
  bool ready = false;
  std::string transfer_method;            // wsrep_sst_method
  std::vector<std::string> addresses;     // of the view's members, in its order
  std::optional<std::uint32_t> appliers;  // Running applier threads.
  /// Of the current Primary Component, or 0. Unlike cluster_status, it does not lag during IST.
  std::uint32_t weight = 0;
  std::uint64_t rows_changed = 0;  // Unlike the seqno, it grows within one long write set.

  /// A donor goes on serving while it hands its state on.
  bool is_serving() const {
    return (state == "Synced" || state == "Donor/Desynced") && cluster_status == "Primary" && ready;
  }
  /// "non-Primary" alone does not say so: a joiner may show that for as long as its IST lasts
  /// (seen).
  bool lacks_quorum() const { return cluster_status != "Primary" && !state.starts_with("Join"); }
};

/// The last view that was told of had a member, or had left one behind, that skep.yaml lacks.
bool has_unlisted_member(const protocol::NodeSpec& spec, const LastView& view);

/// Whom the last view went on without, those among them; nobody where this member was not in it.
std::vector<protocol::Peer> evicted_peers(const protocol::NodeSpec& spec, const LastView& view);

/// The others of its own last view, without whom that does not form again; everybody, where it is
/// not known who they were.  Nobody where it has none, or the group went on after it.
std::vector<protocol::Peer> view_peers(const protocol::NodeSpec& spec, const LastView& view);

/// What answers on the client ports of some nodes; each by its name, or by its address.
struct Ports {
  std::vector<std::string> open;
  std::vector<std::string> closed;  // no member runs there, or one that has yet to find its group
  std::vector<std::string> unreachable;  // off, or on the other side of a broken link
};

/// The sizes that determine whether the data directory can be set aside.
struct Space {
  Bytes data;
  Bytes volume;
  Bytes available;
};

struct Facts {
  std::optional<std::string> config;
  std::optional<std::string> password;
  std::optional<std::string> token;
  std::string pinned_uuid;  // control/history: the state UUID that the start program lets in
  std::optional<Crashes> crashes;
  std::optional<database::SavedState> saved;
  Epoch started_epoch = 0;  // control/epoch: the last in which it seeded or joined
  bool has_saved_position = false;
  bool has_control_directory = false;
  bool has_socket_directory = false;
  bool bootstrapping = false;       // a first seed began here and is not known to have succeeded
  bool sst_in_progress = false;  // sst_in_progress
  bool non_galera_data = false;  // its data are a backup, or the like (database.h)
  bool was_intact = false;     // when it started (database.h)
  bool interrupted_ddl = false;        // it is, or ended, in a schema change (database.h)
  bool data_empty = true;
  bool ahead = false;                         // of the group that it met last (database.h)
  std::optional<datadir::Reversal> reversal;  // Of a stopped member, until it is recorded.
  bool data_exists = false;
  bool database_open = false;  // InnoDB has opened the database and has not closed it.
  bool has_cache = false;      // galera.cache exists.
  bool marked_inconsistent = false;
  bool inconsistent = false;        // It is marked, and grastate.dat has no UUID.
  std::vector<std::string> volume;  // The names next to the data directory.
  Space space;                      // Only read for a stopped, inconsistent member.
  bool donor_available = false;     // Likewise. Consul lists a serving member.
  database::ServerState server_state = database::ServerState::Unknown;
  bool replication_failed = false;       // It has left its group or lost its appliers (galera.md 2.8).
  bool ist_without_quorum = false;  // It is in an IST, and its group has no quorum.
  bool outside_primary = false;           // According to wsrep-notify, it is not in a Primary Component.
  docker::Info info;
  std::optional<docker::Network> network;
  std::optional<docker::Container> member;
  std::optional<docker::Container> recovery;
  LastView view;
  bool others_serve = false;       // or may, by Consul; asked by one that has lost its group
  Ports evicted_peers;                 // while it does not run
  Ports view_peers;                   // while it does not serve
  std::vector<std::string> log;    // Since the last start. Clients can forge it: display only.
  std::optional<Status> status;    // nothing while it does not answer
  bool listens = false;            // it takes connections, whether it answers or not
  bool too_many_connections = false;               // and has too many of them to answer, in a group with a majority
  bool locked_out = false;         // or lets root in by a password alone, likewise
  std::optional<bool> registered;  // in Consul; nothing while that does not answer
  StartAttempts start_attempts;                   // starts for which the engine had no port, in its present run
  bool port_open = false;         // while the member does not run

  /// The engine's word at the last start.
  bool has_port_conflict() const {
    // By another container; by a program on the host.
    const auto mentions = [this](const char* description) {
      return member->error.find(description) != std::string::npos;
    };
    return member && !member->running() &&
           (mentions("port is already allocated") || mentions("bind: address already in use"));
  }
  /// It serves nobody, and never will.
  bool is_defunct() const {
    return replication_failed && (status ? !status->is_serving() : listens && outside_primary);
  }
  bool running() const { return member && member->running(); }
  /// Its last life gave its state up, and nothing has taken the place of the data.
  bool has_zeroed_uuid() const {
    return !running() && saved && saved->position.uuid == protocol::kZeroUuid && !sst_in_progress;
  }
  /// It asked for a copy that never came, and the data may be what they were.
  bool sst_abandoned() const { return has_zeroed_uuid() && was_intact && !ahead && !interrupted_ddl; }
  /// A UUID that a cluster gave it stands in its directory.
  bool has_state() const {
    return saved && saved->position.uuid != protocol::kZeroUuid && !sst_in_progress;
  }
};

std::vector<Effect> probes(const protocol::NodeSpec& spec);
/// The member's own word and log, where there is one to ask.
std::vector<Effect> follow_up_probes(const protocol::NodeSpec& spec, std::span<const EffectResult> results);
Result<Facts> read(const protocol::NodeSpec& spec, std::span<const EffectResult> results);

RunSql status_query();
Result<Status> read_status(const EffectResult& result);

std::string serialize(const Crashes& crashes);

/// What the member is at, from its own log: "takes a whole copy (SST)".
std::string describe_phase(const std::vector<std::string>& log);

/// It has yet to open its socket, whatever it waits for: its position, its group, a donor.  Until
/// then it hears no signal, and has committed nothing.  One that is on its way out closed it again.
bool ignores_signals(const Facts& facts);

/// Deaf, and its storage engine is closed: it waits for the others (galera.md 1.4).
bool is_connecting(const Facts& facts);

/// Returns how the member joined, or nullopt if the log no longer reaches back to its start.
std::optional<protocol::TransferKind> transfer_kind(const std::vector<std::string>& log);

}  // namespace skep::agent::galera
