// The file that records the node's latest task. It is written before the task starts, and again
// before its result is reported.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "agent/effects/effect.h"
#include "common/ids.h"
#include "protocol/spec/task.h"

namespace skep::agent::tasks {

inline constexpr const char* kTaskRecordPath = "/var/lib/skep/task.json";

struct TaskRecord {
  ClusterId cluster;    // Task IDs start again if the host is used for another cluster.
  std::string boot_id;  // The boot in which the task first started.
  protocol::TaskStatus status;
};

ReplaceFile write_task_record(const TaskRecord& record);

/// Returns nullopt if `text` is empty or malformed.
std::optional<TaskRecord> parse_task_record(std::string_view text);

}  // namespace skep::agent::tasks
