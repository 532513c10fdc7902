// Finds the thread that a server's commits are waiting for. README.md shows how each cause looks.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/effects/effect.h"
#include "protocol/report/stall.h"

namespace skep::agent::workload {

/// Returns whether `statement`, the result of redact_statement(), is of a kind that Galera runs in
/// total order isolation (TOI).
bool is_schema_change(std::string_view statement);

/// Returns statements of which the last lists the threads that could hold up others. The holders of
/// locks are listed only if the server has the plugin metadata_lock_info.
std::vector<std::string> list_threads();

/// Takes the result of list_threads(). Returns nullopt if no thread explains a wait.
std::optional<protocol::Blocker> find_blocker(const Rows& threads);

}  // namespace skep::agent::workload
