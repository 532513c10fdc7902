// Establishes that the cluster has exactly the final data of the source.

#pragma once

#include <set>
#include <string>

#include "coordinator/import/live/checksums.h"
#include "coordinator/import/live/follow.h"
#include "protocol/mariadb/gtid_position.h"

namespace skep::coordinator::live_import {

struct FinalState {
  GtidPosition position;
  Compared compared;
  bool source_is_read_only = false;
  std::set<std::string> changed_accounts{};  // They have gained rights since the copy.
};

/// Resumes replication, waits for the last transaction and compares all tables. Fails with
/// Reason::ImportSourceBusy if the source commits anything in the meantime, and like catch_up() and
/// compare_with_source(). `record` must have the password.
Result<FinalState> verify_final_state(const Members& members, Record& record, const Agents& agents,
                                      const OnProgress& on_progress);

}  // namespace skep::coordinator::live_import
