// Has the agents follow the source (agent/live_import/README.md), and waits for them.

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "coordinator/import/live/member.h"
#include "coordinator/import/live/position.h"
#include "coordinator/import/live/record.h"
#include "coordinator/model/view/import_view.h"
#include "protocol/mariadb/tables.h"

namespace skep::coordinator::live_import {

/// The coordinator, through which the specs change.
struct Agents {
  /// Gives `spec` to the nodes. `url` is its source, or empty if the import has ended.
  std::function<Result<void>(const protocol::ImportSpec& spec, const std::string& url)> publish;
  std::function<Result<std::optional<ImportView>>()> observe;
};

/// A member's replication connections.
struct Connections {
  bool to_source = false;
  bool to_others = false;
};
Result<Connections> read_connections(const Member& member);

/// Returns a refusal with Reason::ImportNeedsAllMembers.
Error not_serving(const Member& member, const Error& cause);

/// Returns a spec without an ID. Fails with Code::Invalid if it is too large to be sent. Pure.
Result<protocol::ImportSpec> make_import_spec(const Record& record, bool encrypted,
                                              const std::vector<protocol::TableName>& sequences);

/// Creates the row through which the members choose the follower, with `position` as its start, and
/// marks `record` as copied. No replica may be running. Every member must be serving.
Result<void> prepare_following(const Members& members, const SourcePosition& position,
                               Record& record);

/// Starts or resumes following, and clears the error of a transaction that has failed. Takes over
/// the replica of an import that Skep 1.0 has begun, and finds a position in MySQL's logs that was
/// lost. `record` must have the password.
Result<void> start_following(const Members& members, Record& record, const Agents& agents,
                             const OnProgress& on_progress);

/// Removes the connection and its password. A member that is away does so when it returns.
Result<void> stop_following(const Members& members, const Agents& agents);

/// Like stop_following(), and then removes the record. That goes last, so that an interrupted
/// command can be repeated.
Result<void> detach_source(const Members& members, const Agents& agents);

/// Waits until the follower has applied `target`. Fails with Reason::ImportStopped.
Result<ImportView> catch_up(const Agents& agents, const SourcePosition& target,
                            const OnProgress& on_progress);

}  // namespace skep::coordinator::live_import
