// Makes exactly one member a replica of the source.

#pragma once

#include <vector>

#include "coordinator/direct/live_import/member.h"
#include "coordinator/direct/live_import/record.h"
#include "coordinator/direct/live_import/replica.h"

namespace skep::coordinator::live_import {

/// Returns a refusal with Reason::ImportNeedsAllMembers.
Error not_serving(const Member& member, const Error& cause);

/// Returns one entry for each member. Fails like not_serving() if one does not answer, because it
/// could be the follower.
Result<std::vector<Replica>> read_replicas(const Members& members);

/// Returns the reachable member that has the connection, or an empty Replica.
Replica find_follower(const Members& members);

/// Tells every member where replication starts.
Result<void> set_position(const Members& members, const GtidPosition& position);

/// Removes the connection and its password. The members keep the position.
Result<void> stop_following(const Members& members);

/// Starts or restarts replication on the member that has the connection, or else on the writer.
/// Returns that member. `record` must have the password.
Result<Member> start_following(const Members& members, const Record& record);

Result<GtidPosition> read_binlog_position(SqlSession& source);

/// Waits until `follower` has applied `target`. Fails like check_following().
Result<Replica> catch_up(const Member& follower, const Source& source, const GtidPosition& target,
                         const OnProgress& on_progress);

}  // namespace skep::coordinator::live_import
