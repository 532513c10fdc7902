// Keeps a task from changing tables once a later task of its operation has begun on any member.
//
// The coordinator gives up on a node that does not answer, and has another member finish or undo
// its work. That node's agent may only be frozen or cut off, and then continues before it learns
// that its task was withdrawn. Task IDs only increase, so they serve as fencing tokens: the
// replicated table skep.task_fence has the highest that has begun for each operation.

#pragma once

#include <cstdint>
#include <string>

#include "protocol/spec/node_spec.h"

namespace skep::agent::tasks {

/// The right that check_fence() needs.
inline constexpr const char* kReadFence = "SELECT ON skep.task_fence";

/// Returns a script for root that shuts out the earlier tasks of `operation`. It must be the first
/// that the task in `spec` runs.
std::string raise_fence(const protocol::NodeSpec& spec, std::uint64_t operation);

/// Returns statements that fail with error 1644 if the task in `spec` has been shut out. They must
/// begin the script that they protect, because an agent can be frozen between two scripts. The
/// session needs wsrep_sync_wait.
std::string check_fence(const protocol::NodeSpec& spec, std::uint64_t operation);

}  // namespace skep::agent::tasks
