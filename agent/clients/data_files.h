// The names and formats of the files in a member's data and control directories.
// agent/datadir/README.md explains how they are used.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/mariadb/position.h"

namespace skep::agent::database {

// MariaDB's files in the data directory (galera.md 2.1).

constexpr std::string_view kGrastateName = "grastate.dat";
constexpr std::string_view kSavedViewName = "gvwstate.dat";
constexpr std::string_view kSstMarkerName = "sst_in_progress";
/// The SST script creates this directory before it deletes any data, and removes it on success.
constexpr std::string_view kSstDirectoryName = ".sst";
/// Galera's cache of recent write sets for IST. Deleting it loses no rows.
constexpr std::string_view kGcacheName = "galera.cache";
/// InnoDB creates this file when it opens a database and deletes it on a clean shutdown.
constexpr std::string_view kTempTablespaceName = "ibtmp1";

// Skep's markers in the data directory. server_state.h has those that wsrep-notify writes.

/// Stores Ahead.
constexpr std::string_view kAheadName = "skep-ahead";
/// The start program is checking whether the member is really ahead.
constexpr std::string_view kVerifyingAheadName = "skep-verifying-ahead";
/// "POSITION FINGERPRINT\n" of the data at the last join. An SST deletes the file when it begins.
constexpr std::string_view kIntactName = "skep-intact";
/// The member died during DDL, or just after losing a consistency vote (galera.md 2.7).
constexpr std::string_view kInterruptedDdlName = "skep-interrupted-ddl";
/// Such a member is known not to have lost a vote, so an SST may overwrite its data. No schema can
/// have this name, because of the dot.
constexpr std::string_view kNoVoteLostName = "skep.no-vote-lost";

// The control directory.

/// A single-use order to the start program, such as to bootstrap.
constexpr std::string_view kTokenName = "token";
/// The number of the last bootstrap attempt that the member performed or joined.
constexpr std::string_view kEpochName = "epoch";
/// The UUID that the data must have, or an empty line while the cluster has none.
constexpr std::string_view kClusterUuidName = "cluster-uuid";
/// The cluster's first bootstrap began here and is not confirmed yet.
constexpr std::string_view kBootstrappingName = "bootstrapping";
/// The epoch of the last restore for which this volume's old data has been set aside.
constexpr std::string_view kRestoreEpochName = "restore-epoch";

/// The directory, next to the data directory, in which a stage job leaves its complete copy.
constexpr std::string_view kStagedName = "staged";

/// The contents of grastate.dat.
struct SavedState {
  protocol::Position position;
  bool safe_to_bootstrap = false;
};

/// Returns nullopt unless the text has a valid UUID. An invalid seqno is read as -1.
std::optional<SavedState> parse_grastate(std::string_view text);
std::string serialize(const SavedState& state);

/// The seqnos of a member that was ahead of the cluster that it met, for example after a partition.
/// Galera stops such a member and zeroes its UUID ("Reversing history"), although its data is
/// intact.
struct Ahead {
  std::int64_t own = -1;
  std::int64_t cluster = -1;  // The last seqno that both histories share.
  bool operator==(const Ahead&) const = default;
};

/// Parses "OWN CLUSTER\n". Returns nullopt for any other format, or unless OWN > CLUSTER.
std::optional<Ahead> parse_ahead(std::string_view text);
std::string serialize(const Ahead& ahead);

}  // namespace skep::agent::database
