// Should this node's member run MariaDB's event scheduler now?
//
// Every member has every event, and the writes of an event are replicated. Two schedulers would
// therefore do each run twice, and Galera would see nothing wrong with that. So only the writer
// runs one, and a missed run is preferred to a repeated one.
//
// Each agent controls only its own member. It stops the scheduler as soon as the member is not the
// writer. The new writer's agent does not rely on that: it starts its own only after its probes
// have shown the others off. Those outside the Primary component cannot commit, and do not count.
//
// The agent also copies each event's status between its member and skep.event_status, because
// MariaDB does not replicate that (event_queries.cc).

#include "agent/routing/event_scheduler.h"

#include <algorithm>
#include <utility>

#include "agent/effects/limits.h"
#include "agent/effects/results.h"
#include "common/log.h"
#include "common/strings.h"
#include "protocol/mariadb/events.h"

namespace skep::agent::routing {
namespace {

constexpr Duration kEventPollInterval{2'000};
constexpr Duration kIdleEventPollInterval{10'000};
constexpr Duration kStopRetryDelay{500};
/// No other member may have run events for this long. Schedules have whole seconds, and the clocks
/// differ a little, so an earlier start could repeat the last run.
constexpr Duration kSchedulerGap{2'000};
/// A member that is in the view but cannot be probed has by then been stopped by its own agent.
constexpr Duration kUnknownSchedulerTimeout{20'000};
constexpr Duration kReportObstacleAfter{60'000};
constexpr std::size_t kMaxHeldNames = 10;

bool is_wanted(const protocol::NodeSpec& spec) {
  return protocol::wants_event_scheduler(spec.galera.settings);
}

/// The source of a live import, or the primary site, runs the events, and their writes arrive by
/// replication.
bool run_elsewhere(const protocol::NodeSpec& spec, const Snapshot& snapshot) {
  return snapshot.site_is_closed || (spec.live_import && !spec.live_import->has_ended());
}

const Member* find_other_scheduler(const protocol::NodeSpec& spec, const Snapshot& snapshot) {
  const auto found = std::ranges::find_if(snapshot.members, [&](const Member& member) {
    return member.peer.node != spec.node && member.runs_events == true;
  });
  return found == snapshot.members.end() ? nullptr : &*found;
}

std::string display_name(const ScheduledEvent& event) {
  std::string name = event.database + "." + event.name;
  std::ranges::replace_if(
      name, [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
  return name;
}

}  // namespace

std::optional<RunSql> EventScheduler::next(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                           Tick now) {
  const Member* own = snapshot.find(spec.node);
  if (own == nullptr) return std::nullopt;
  // The agent may have started the scheduler before it was restarted itself.
  if (std::exchange(first_call_, false)) may_be_on_ = is_wanted(spec);
  const bool is_down = own->usability == Usability::Down;
  const bool is_writer = snapshot.record.writer == spec.node && !is_down;
  // Even the writer yields to another scheduler. If that member's agent is down, nothing stops it,
  // and events run once only if this one is off.
  const bool taken_over = find_other_scheduler(spec, snapshot) != nullptr;
  const bool allowed = is_writer && !run_elsewhere(spec, snapshot) && !taken_over;
  const bool may_run = allowed && is_wanted(spec);
  const std::string obstacle = describe_obstacle(spec, snapshot, now);

  status_.running = !is_down && own->runs_events.value_or(status_.running);
  const bool should_be_running = is_writer && is_wanted(spec) && !run_elsewhere(spec, snapshot);
  if (status_.running || !should_be_running) stopped_since_ = now;
  const std::string& cause = obstacle.empty() ? error_ : obstacle;
  status_.obstacle = now - stopped_since_ >= kReportObstacleAfter ? cause : "";

  // The first case needs no probe, because a member that is cut off or overloaded gives none. The
  // second is for a scheduler that was started by hand, which may stay on while it is `allowed`.
  const bool has_lost_right = may_be_on_ && !may_run;
  const bool runs_without_right = own->runs_events == true && !allowed;
  const bool must_stop = has_lost_right || runs_without_right;
  if (must_stop) {
    // These may include a start.
    changes_.clear();
    starting_ = false;
  }
  if (awaiting_ != Awaiting::Nothing) return std::nullopt;
  // A restarted agent needs the record to know the writer, but not to know that its member is out.
  // If it waited for the record while it is cut off, the member would rejoin with its scheduler on.
  const bool knows_role = snapshot.record.version > 0 || is_down;
  if (must_stop && knows_role) {
    if (now < next_stop_) return std::nullopt;
    awaiting_ = Awaiting::Stop;
    // After a switchover, the runs in progress may finish. After a failover, a run that was frozen
    // or cut off may be one that the successor repeats. And a single writer's successor must not
    // share its rows and locks with them.
    const bool kills_runs = is_down || (!is_writer && (taken_over || spec.endpoint.single_writer));
    return stop_scheduler(kills_runs);
  }

  // A start takes two steps: select the events, and then act on them in plan_changes(). It must be
  // permitted from the first to the second, or the list of overdue events could be out of date.
  const bool may_start = may_run && obstacle.empty() && own->runs_events == false;
  starting_ = starting_ && may_start;
  // The primary site records the statuses, and they take effect here with a promotion.
  if (snapshot.site_is_closed) {
    events_.reset();
    changes_.clear();
    status_.held.clear();
    return std::nullopt;
  }
  if (events_) plan_changes(spec, snapshot, may_run);
  if (!changes_.empty()) {
    awaiting_ = Awaiting::Change;
    RunSql change = std::move(changes_.front());
    changes_.pop_front();
    return change;
  }
  if (is_down || now < due_) return std::nullopt;
  due_ = now + (is_wanted(spec) ? kEventPollInterval : kIdleEventPollInterval);
  starting_ = may_start;
  awaiting_ = Awaiting::Events;
  return select_events(spec);
}

/// Returns why another member may still be running events, or "".
std::string EventScheduler::describe_obstacle(const protocol::NodeSpec& spec,
                                              const Snapshot& snapshot, Tick now) {
  const bool has_unknown = std::ranges::any_of(snapshot.members, [](const Member& member) {
    return member.usability != Usability::Down && !member.runs_events;
  });
  const Member* other = find_other_scheduler(spec, snapshot);
  // A member that gives no answer may be the old writer. The wait for it is limited, or a single
  // unreachable member would stop all events.
  const bool awaits_probe = has_unknown && snapshot.record_age < kUnknownSchedulerTimeout;
  // A member that the spec lacks is not probed at all.
  const bool may_run_elsewhere = other != nullptr || snapshot.record.writer != spec.node ||
                                 snapshot.spec_outdated || awaits_probe;
  if (may_run_elsewhere) last_seen_elsewhere_ = now;
  if (other != nullptr)
    return "the scheduler of " + other->peer.node.value + " is on, and its agent does not stop it";
  const bool recent = std::min(now - last_seen_elsewhere_, snapshot.record_age) < kSchedulerGap;
  return recent ? "another member may be running them" : "";
}

void EventScheduler::plan_changes(const protocol::NodeSpec& spec, const Snapshot& snapshot,
                                  bool may_run) {
  const std::vector<ScheduledEvent> events = *std::exchange(events_, std::nullopt);
  status_.held.clear();
  if (std::ranges::count(events, EventNeed::Record, &ScheduledEvent::need) > 0)
    changes_.push_back(record_events(spec));
  for (const ScheduledEvent& event : events) {
    // A scheduler that starts would run an overdue event, which its predecessor may have done.
    const bool skip = event.overdue && starting_;
    if (skip) log::warn("overdue_event_disabled", {{"name", display_name(event)}});
    if (skip || event.need == EventNeed::Disable)
      changes_.push_back(change_locally({set_event_status(event, false, skip)}));
    // On any other member than the writer, a scheduler that is still on would run the event too.
    if (!skip && event.need == EventNeed::Enable)
      changes_.push_back(change_locally({set_event_status(event, true, !may_run)}));
    if (event.need == EventNeed::Held && status_.held.size() < kMaxHeldNames)
      status_.held.push_back(display_name(event));
  }
  // The next poll shows whether all overdue events have been disabled.
  if (!starting_ || std::ranges::any_of(events, &ScheduledEvent::overdue)) return;
  may_be_on_ = true;
  changes_.push_back(start_scheduler(spec, snapshot.record.version));
}

void EventScheduler::on_result(const EffectResult& result, Tick now) {
  const Awaiting awaited = std::exchange(awaiting_, Awaiting::Nothing);
  const auto rows = as<Rows>(result);
  const std::string before =
      std::exchange(error_, rows ? "" : truncated(rows.error().message, kMaxReportTextBytes));
  // A server that is not running starts with its scheduler off.
  const bool is_stopped = !rows && rows.error().code == Code::NotFound;
  if (!rows && !is_stopped && error_ != before)
    log::warn("event_query_failed", {{"error", error_}});
  if (awaited == Awaiting::Events && rows) events_ = parse_events(*rows);
  if (awaited != Awaiting::Stop) return;
  next_stop_ = now + kStopRetryDelay;
  if (rows || is_stopped) may_be_on_ = false;
}

}  // namespace skep::agent::routing
