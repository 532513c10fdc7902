// Protects all readers of the wsrep status from a race in MariaDB (galera.md 1.5).

#pragma once

#include <functional>

#include "agent/effects/effect.h"

namespace skep::agent::executor {

/// Returns whether `rows` are the status of a Primary member, but its state, seqno or view is
/// missing or garbled. A query for wsrep_cluster_status must ask for the state and the view too.
bool is_damaged_status(const Rows& rows);

/// Runs `query`, and repeats it a few times while it returns a damaged status.
Result<Rows> repeat_while_damaged(const std::function<Result<Rows>()>& query);

}  // namespace skep::agent::executor
