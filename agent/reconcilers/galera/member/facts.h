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
constexpr std::string_view kPortHeldPath = "/run/skep/port-held";
constexpr std::string_view kService = "mariadb";

struct Crashes {
  std::uint32_t in_a_row = 0;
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
  bool serves() const {
    return (state == "Synced" || state == "Donor/Desynced") && cluster_status == "Primary" && ready;
  }
  /// "non-Primary" alone does not say so: a joiner may show that for as long as its IST lasts
  /// (seen).
  bool lacks_majority() const { return cluster_status != "Primary" && !state.starts_with("Join"); }
};

/// The last view that was told of had a member, or had left one behind, that skep.yaml lacks.
bool knows_an_unnamed(const protocol::NodeSpec& spec, const LastView& view);

/// Whom the last view went on without, those among them; nobody where this member was not in it.
std::vector<protocol::Peer> outsiders(const protocol::NodeSpec& spec, const LastView& view);

/// The others of its own last view, without whom that does not form again; everybody, where it is
/// not known who they were.  Nobody where it has none, or the group went on after it.
std::vector<protocol::Peer> fellows(const protocol::NodeSpec& spec, const LastView& view);

/// What answers on the client ports of some nodes; each by its name, or by its address.
struct Ports {
  std::vector<std::string> open;
  std::vector<std::string> closed;  // no member runs there, or one that has yet to find its group
  std::vector<std::string> silent;  // off, or on the other side of a broken link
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
  std::string history;  // control/history: the state UUID that the start program lets in
  std::optional<Crashes> crashes;
  std::optional<database::SavedState> saved;
  Epoch begun = 0;  // control/epoch: the last in which it seeded or joined
  bool position_kept = false;
  bool control_folder = false;
  bool socket_folder = false;
  bool seeding = false;       // a first seed began here and is not known to have succeeded
  bool transfer_cut = false;  // sst_in_progress
  bool of_no_member = false;  // its data are a backup, or the like (database.h)
  bool was_whole = false;     // when it started (database.h)
  bool unsure = false;        // it is, or ended, in a schema change (database.h)
  bool data_empty = true;
  bool ahead = false;                         // of the group that it met last (database.h)
  std::optional<datadir::Reversal> reversed;  // Of a stopped member, until it is recorded.
  bool data_exists = false;
  bool database_open = false;  // InnoDB has opened the database and has not closed it.
  bool has_cache = false;      // galera.cache exists.
  bool marked_inconsistent = false;
  bool inconsistent = false;        // It is marked, and grastate.dat has no UUID.
  std::vector<std::string> volume;  // The names next to the data directory.
  Space space;                      // Only read for a stopped, inconsistent member.
  bool donor_available = false;     // Likewise. Consul lists a serving member.
  database::ServerState server_state = database::ServerState::Unknown;
  bool broke_off = false;       // It has left its group or lost its appliers (galera.md 2.8).
  bool may_be_cut_off = false;  // It is in an IST, and its group has no quorum.
  bool apart = false;           // According to wsrep-notify, it is not in a Primary Component.
  docker::Info info;
  std::optional<docker::Network> network;
  std::optional<docker::Container> member;
  std::optional<docker::Container> recovery;
  LastView view;
  bool others_serve = false;       // or may, by Consul; asked by one that has lost its group
  Ports outsiders;                 // while it does not run
  Ports fellows;                   // while it does not serve
  std::vector<std::string> log;    // Since the last start. Clients can forge it: display only.
  std::optional<Status> status;    // nothing while it does not answer
  bool listens = false;            // it takes connections, whether it answers or not
  bool full = false;               // and has too many of them to answer, in a group with a majority
  bool locked_out = false;         // or lets root in by a password alone, likewise
  std::optional<bool> registered;  // in Consul; nothing while that does not answer
  Attempts held;                   // starts for which the engine had no port, in its present run
  bool port_hears = false;         // while the member does not run

  /// The engine's word at the last start.
  bool port_is_taken() const {
    // By another container; by a program on the host.
    const auto says = [this](const char* words) {
      return member->error.find(words) != std::string::npos;
    };
    return member && !member->running() &&
           (says("port is already allocated") || says("bind: address already in use"));
  }
  /// It serves nobody, and never will.
  bool applies_nothing() const {
    return broke_off && (status ? !status->serves() : listens && apart);
  }
  bool running() const { return member && member->running(); }
  /// Its last life gave its state up, and nothing has taken the place of the data.
  bool disowned() const {
    return !running() && saved && saved->position.uuid == protocol::kZeroUuid && !transfer_cut;
  }
  /// It asked for a copy that never came, and the data may be what they were.
  bool gave_up() const { return disowned() && was_whole && !ahead && !unsure; }
  /// A UUID that a cluster gave it stands in its directory.
  bool has_state() const {
    return saved && saved->position.uuid != protocol::kZeroUuid && !transfer_cut;
  }
};

std::vector<Effect> looks(const protocol::NodeSpec& spec);
/// The member's own word and log, where there is one to ask.
std::vector<Effect> further_looks(const protocol::NodeSpec& spec, std::span<const Answer> seen);
Result<Facts> read(const protocol::NodeSpec& spec, std::span<const Answer> seen);

RunSql ask_status();
Result<Status> read_status(const Answer& answer);

std::string to_text(const Crashes& crashes);

/// What the member is at, from its own log: "takes a whole copy (SST)".
std::string phase(const std::vector<std::string>& log);

/// It has yet to open its socket, whatever it waits for: its position, its group, a donor.  Until
/// then it hears no signal, and has committed nothing.  One that is on its way out closed it again.
bool is_deaf(const Facts& facts);

/// Deaf, and its storage engine is closed: it waits for the others (galera.md 1.4).
bool looks_for_group(const Facts& facts);

/// Returns how the member joined, or nullopt if the log no longer reaches back to its start.
std::optional<protocol::TransferKind> transfer(const std::vector<std::string>& log);

}  // namespace skep::agent::galera
