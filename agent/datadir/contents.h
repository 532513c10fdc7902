// Classifies a data directory. The agent, the start program and the simulator all use this.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "agent/clients/data_files.h"

namespace skep::agent::datadir {

enum class Kind : std::uint8_t {
  Empty,       // Nothing but lost+found.
  NoState,     // Files without a position, as after an interrupted first bootstrap.
  Standalone,  // A database without grastate.dat, such as a restored backup.
  Member,      // The normal case: a database that can join from its position.
  // Galera zeroes the UUID in grastate.dat in all of the following cases.
  Ahead,           // It has transactions that the cluster lacks (galera.md 2.9).
  InterruptedDdl,  // It has a position, but is unfit for IST (2.7). Inconsistent data is too.
  SstRequested,    // It requested a transfer, which may not have begun.
  SstAbandoned,    // The same, but the SST script timed out and removed its marker.
  InterruptedSst,  // An SST has begun to overwrite it.
};

struct Contents {
  Kind kind = Kind::Empty;
  std::optional<database::SavedState> saved;  // Nullopt if grastate.dat is missing or corrupt.
  bool has_database = false;                  // ibdata1 or the mysql schema exists.
  bool has_cache = false;                     // galera.cache exists.
  bool open = false;                          // InnoDB has opened the database and not closed it.
  bool sst_in_progress = false;               // The marker of that name exists.
  bool marked_ahead = false;
  /// The member may only have received, and not applied, the write sets that put it ahead.
  bool ahead_unverified = false;
  bool marked_inconsistent = false;
  bool marked_no_vote_lost = false;

  bool has_uuid() const { return saved && saved->position.uuid != protocol::kZeroUuid; }
  bool has_zeroed_uuid() const { return saved && !has_uuid(); }
  /// Returns whether the data differs from the cluster's, and could rejoin only by SST. It may have
  /// rows that no other member has (galera.md 2.10).
  bool is_inconsistent() const { return marked_inconsistent && !has_uuid(); }
  /// Returns whether the data may be inconsistent without its marker. A lost vote leaves the same
  /// files as interrupted DDL until that is written (galera.md 2.7).
  bool may_have_lost_vote() const {
    return kind == Kind::InterruptedDdl && has_database && !marked_inconsistent &&
           !marked_no_vote_lost;
  }
  /// Returns whether the data must be set aside before the member joins.
  bool must_be_kept() const { return is_inconsistent() || may_have_lost_vote(); }
  /// Returns whether the position that InnoDB has stored describes the rows.
  bool has_position() const {
    return kind == Kind::Member || kind == Kind::Ahead || kind == Kind::InterruptedDdl;
  }
};

/// Classifies the directory whose entries are `names`. `grastate` is the text of grastate.dat, if
/// that exists. `bootstrapping` is whether the control directory has the marker of that name.
/// A running member is classified as if it had just been killed.
Contents classify(const std::vector<std::string>& names, const std::optional<std::string>& grastate,
                  bool bootstrapping);

}  // namespace skep::agent::datadir
