// DataFolder: one member's data and control directories, as the start program and mariadbd leave
// them.
//
// What the server has committed stands in `ibdata1` as UUID:SEQNO and a line with the branch of
// that history (galera_model.h); the other files are the real ones of galera.md 2.1 and
// packaging/database/README.md.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "agent/clients/database.h"
#include "agent/clients/server_state.h"
#include "common/ids.h"
#include "tests/sim/files.h"

namespace skep::sim {

using agent::database::Position;
using agent::database::ServerState;

/// The last Primary view: its id and its members.
struct SavedView {
  std::string uuid;
  std::uint64_t number = 0;
  std::string members;  // "sw1 sw2 sw3"
  bool operator==(const SavedView&) const = default;
};

class DataDirectory {
 public:
  DataDirectory(Files& files, const std::string& volume);

  bool exists() const;
  bool has_state() const;   // the start program's question before it recovers
  bool has_data() const;  // and before it seeds an empty one
  /// A database without grastate.dat, which neither a first seed nor a transfer left so.
  bool is_standalone_database() const;
  Position innodb_position() const;
  std::size_t branch() const;
  void commit(const Position& position, std::size_t branch);
  /// The group says where this one stands.  Rows beyond that stay: a member that came with a
  /// position too low has them, and the others may not (galera.md 10.6).
  void adopt(const Position& position, std::size_t branch);
  /// The rows that are there, as the position of a member that has no others.
  std::int64_t rows() const;
  std::int64_t surplus() const;
  void set_surplus(std::int64_t rows);
  void save_state(const Position& position, bool safe_to_bootstrap);
  /// In grastate.dat; the rest of it stays.
  void forget_position();
  void clear();
  /// As a transfer's script does, which leaves the two state files.
  void clear_for_sst();

  std::optional<SavedView> view() const;
  void save_view(const SavedView& view);
  void forget_view();
  /// One that names no other member.
  void forget_single_member_view();

  /// The group's name in the configuration; empty: there is none.
  std::string cluster_name() const;

  bool is_transfer_in_progress() const;
  void mark_transfer(bool in_progress);
  /// It disowns its state for that, which may never come: packaging/database/start.
  void request_transfer();
  void save_intact_position();
  void undo_transfer_request();
  void discard_interrupted_transfer();

  /// Its cache of write sets is there only where it is damaged (galera.md 2.8).
  void damage_cache();
  bool is_cache_damaged() const;

  /// As a server leaves it that ends in one (galera.md 2.7).
  void interrupt_schema_change();
  bool is_uncertain() const;
  void mark_uncertain();
  /// Leaves ibtmp1 behind, like a server that dies with its database open.
  void leave_open();
  /// Clears skep-ahead if the member had not applied the surplus write sets (galera.md 2.9).
  void verify_ahead();
  void clear_uncertain();

  /// Writes wsrep-notify's state file. Unknown begins a new run, which removes the status file too.
  void record_state(ServerState state);
  /// Writes "Reversing history" to the status file and, if `notifies`, to wsrep-notify's marker.
  void record_reversal(std::int64_t own_seqno, std::int64_t cluster_seqno, bool notifies);

  std::optional<std::string> control(const std::string& name) const;
  void set_control(const std::string& name, const std::string& text);
  void remove_control(const std::string& name);

 private:
  std::string data_path(std::string_view name) const { return (volume_ + "/data/").append(name); }

  Files& files_;
  std::string volume_;
};

}  // namespace skep::sim
