// Runs the task in the node's spec, and stores its result. Does no I/O.

#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "agent/effects/effect.h"
#include "agent/tasks/task.h"
#include "common/ids.h"
#include "protocol/spec/task.h"

namespace skep::agent::tasks {

// The file that records the node's latest task. It is written before the task starts, and again
// before its result is reported.

inline constexpr const char* kTaskRecordPath = "/var/lib/skep/task.json";

struct TaskRecord {
  ClusterId cluster;    // Task IDs start again if the host is used for another cluster.
  std::string boot_id;  // The boot in which the task first started.
  protocol::TaskStatus status;
};

ReplaceFile write_task_record(const TaskRecord& record);

/// Returns nullopt if `text` is empty or malformed.
std::optional<TaskRecord> parse_task_record(std::string_view text);

/// What the rest of the agent is doing. An exclusive task waits while either is true.
struct NodeActivity {
  bool member_running = false;
  bool reconciling = false;  // A reconciler is in the middle of a pass.
};

class TaskRunner {
 public:
  using Factory = std::function<std::unique_ptr<Task>(const Context&)>;

  explicit TaskRunner(Factory factory = make_task) : factory_(std::move(factory)) {}

  /// Sets the spec. If it no longer has the running task, that task is dropped. Its current effect
  /// is not interrupted, and its cleanup runs before any other task starts.
  void set_context(const Context& context, const std::string& boot_id);

  /// Returns the effect to execute on the task lane, if any. Call it after every event, and call
  /// on_result() exactly once for each effect.
  std::optional<Effect> next(NodeActivity activity, Tick now);
  void on_result(EffectResult result, Tick now);

  /// Returns when next() must be called even if nothing else happens.
  std::optional<Tick> due() const { return wake_at_; }
  /// Returns whether an exclusive task needs the node, so that no reconciler may start a pass.
  bool blocks_reconcilers() const { return blocks_reconcilers_; }
  /// Returns the status of the spec's task. A result appears only after it has been stored.
  const std::optional<protocol::TaskStatus>& status() const { return status_; }

 private:
  enum class Phase : std::uint8_t { Idle, Loading, Storing, Running };

  std::optional<Effect> choose_effect(NodeActivity activity, Tick now);
  void advance_task(Tick now);
  std::optional<Effect> release_effect(NodeActivity activity);
  void on_loaded(const std::optional<std::string>& text);
  void follow_record();
  void drop_task();

  Factory factory_;
  Context context_;  // Only kept up to date while it has a task.
  std::string boot_id_;
  bool paused_ = false;

  Phase phase_ = Phase::Idle;
  TaskRecord record_;  // As it is on disk, or as it is being written in Phase::Storing.
  std::optional<protocol::TaskStatus> status_;

  std::unique_ptr<Task> task_;  // Set in Phase::Running.
  std::optional<Tick> started_at_;
  std::optional<Tick> wake_at_;
  std::optional<Execute> pending_;  // The task's next effect, until it may be executed.
  EffectResult last_result_ = Done{};
  std::deque<Effect> cleanup_;

  bool in_flight_ = false;
  bool ignore_result_ = false;  // The effect in flight belongs to a task that has ended.
  bool blocks_reconcilers_ = false;
};

}  // namespace skep::agent::tasks
