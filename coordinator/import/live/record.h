// The state of the import. It is a row in the cluster, so it survives the loss of any member.

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "coordinator/import/live/member.h"
#include "coordinator/import/live/rights.h"
#include "protocol/mariadb/gtid.h"

namespace skep::coordinator::live_import {

/// An expression for the cluster's UUID, which tells a row from its copy in a restored backup.
inline constexpr const char* kStateUuid =
    "(SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS"
    " WHERE VARIABLE_NAME = 'WSREP_CLUSTER_STATE_UUID')";

/// The last `skep import compare` that has found no difference.
struct Comparison {
  Utc started_at{};
  protocol::Gtid own_gtid{};  // The cluster's last transaction at that time.
  std::uint64_t tables = 0;
  std::uint64_t rows = 0;
};

struct Record {
  Source source{};                    // Its password is not stored.
  std::set<std::string> databases{};  // Those that the copy writes to.
  std::set<std::string> unrelated{};  // The cluster's other databases.
  Rights rights{};                    // At the end of the copy. Empty if Skep 1.0 made it.
  bool copied = false;
  bool followed_by_agents = false;  // False if Skep 1.0 has copied it, until it is resumed.
  std::optional<Comparison> comparison{};
  bool restored = false;  // Set on reading if the row comes from a backup.
};

/// Excludes other import commands for as long as the session lives. Fails with
/// Reason::ImportInProgress.
Result<Session> lock_import(const Members& members);

/// Fails with Reason::ImportStopped after a restore, and with Reason::ImportNotStarted if a
/// command that `needs_copy` finds no complete one.
Result<void> check_can_continue(const std::optional<Record>& record, bool needs_copy);

/// Reads the JSON of a row. Fails with Code::Corrupt unless Skep could have written it.
Result<Record> parse_record(const std::string& text);

/// Returns nullopt if no import is in progress. Fails with Code::Corrupt if the table is damaged.
Result<std::optional<Record>> read_record(const Member& member);
Result<void> write_record(const Member& member, const Record& record);
/// Succeeds whatever has become of the table.
Result<void> remove_record(const Member& member);

}  // namespace skep::coordinator::live_import
