// Runs MariaDB's event scheduler on the writer alone, and gives each event the same status on all
// members. See "Scheduled events" in README.md.

#pragma once

#include <deque>
#include <optional>
#include <string>

#include "agent/routing/event_queries.h"
#include "agent/routing/snapshot.h"

namespace skep::agent::routing {

class EventScheduler {
 public:
  /// Returns the statements to run now, if any. Call on_result() exactly once for them.
  std::optional<RunSql> next(const protocol::NodeSpec& spec, const Snapshot& snapshot, Tick now);
  void on_result(const EffectResult& result, Tick now);

  const protocol::SchedulerStatus& status() const { return status_; }

 private:
  enum class Awaiting : std::uint8_t { Nothing, Stop, Events, Change };

  std::string describe_obstacle(const protocol::NodeSpec& spec, const Snapshot& snapshot, Tick now);
  void plan_changes(const protocol::NodeSpec& spec, const Snapshot& snapshot, bool may_run);

  Awaiting awaiting_ = Awaiting::Nothing;
  std::optional<std::vector<ScheduledEvent>> events_;  // Selected, but not yet acted on.
  std::deque<RunSql> changes_;
  bool starting_ = false;  // The scheduler could have been started when `events_` were selected.
  /// It has been wanted since it was last stopped, so it may be on even if no probe has shown that.
  bool may_be_on_ = false;
  bool first_call_ = true;
  Tick due_{};
  Tick next_stop_{};
  Tick last_seen_elsewhere_{};  // When another member last ran events, or might have.
  Tick stopped_since_{};        // On the writer: when the scheduler was last on, or not wanted.
  std::string error_;           // Of the last statement, if that failed.
  protocol::SchedulerStatus status_;
};

}  // namespace skep::agent::routing
