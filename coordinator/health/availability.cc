#include "coordinator/health/availability.h"

#include <algorithm>
#include <limits>
#include <ranges>
#include <vector>

#include "common/strings.h"
#include "coordinator/health/outcomes.h"
#include "coordinator/health/site.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {
namespace {

using namespace std::chrono_literals;

/// After a longer time between two calls, the coordinator itself has not been running.
constexpr Duration kMaxObservationInterval = 4s;
/// For this long after that, a missing writer may only mean that the agents have yet to report.
constexpr Duration kReportingTime = 20s;
/// An older pause may be from a time when the member was not the witness.
constexpr Duration kMaxPauseAge = 10s;
/// The same pause arrives with each sample, at a slightly different time.
constexpr Duration kSampleJitter = 300ms;
/// Outages that follow each other within this time are one incident, with one cause. A longer time
/// would blame a new fault on the previous one.
constexpr Duration kIncidentGap = 30s;
/// A cause that appears later than this after an outage is not taken for its cause.
constexpr Duration kMaxCauseDelay = 10s;

constexpr std::size_t kKeptMinutes = 61;
constexpr std::size_t kKeptHours = 30 * 24 + 1;
constexpr std::size_t kKeptIncidents = 100;

/// Buckets are dropped by their number and never by their age, so a wrong clock erases nothing.
AvailabilityBucket& bucket_at(Utc start, std::size_t limit,
                              std::vector<AvailabilityBucket>& buckets) {
  if (!buckets.empty() && buckets.back().start == start) return buckets.back();
  if (buckets.size() >= limit) buckets.erase(buckets.begin());
  return buckets.emplace_back(AvailabilityBucket{start});
}

void add_time(Duration AvailabilityBucket::*sum, Duration time, Utc now,
              AvailabilityHistory& history) {
  using std::chrono::floor, std::chrono::hours, std::chrono::minutes;
  bucket_at(floor<minutes>(now), kKeptMinutes, history.minutes).*sum += time;
  bucket_at(floor<hours>(now), kKeptHours, history.hours).*sum += time;
}

bool has_usable_writer(const Fleet& fleet, Tick now) {
  using protocol::Usability;
  const auto writer = current_writer(fleet, now);
  if (!writer) return false;
  if (const auto site = current_site_status(fleet, now); site && !site->writable) return false;
  const Usability usability = member_verdict(fleet, *writer, now).usability;
  // It is Unknown if only Skep's own account cannot log in.
  return usability == Usability::Usable || usability == Usability::Desynced ||
         usability == Usability::Unknown;
}

/// The oldest bucket may begin up to its own `length` before the window.
AvailabilityWindow sum_buckets(const std::vector<AvailabilityBucket>& buckets, Duration length,
                               Duration window, Utc now) {
  AvailabilityWindow sum;
  for (const AvailabilityBucket& bucket : buckets) {
    if (bucket.start + length <= now - window || bucket.start > now) continue;
    sum.observed += bucket.observed;
    sum.unavailable += bucket.unavailable;
  }
  sum.observed = std::min(sum.observed, window);
  sum.unavailable = std::min(sum.unavailable, sum.observed);
  return sum;
}

}  // namespace

void AvailabilityTracker::observe(const PolicyInput& input, const IncidentCause& cause) {
  const Tick now = input.now.tick;
  const std::optional<Tick> previous = std::exchange(called_at_, now);
  if (!previous || now - *previous > kMaxObservationInterval) {
    awake_since_ = now;
    observing_since_.reset();
  }
  if (!is_meant_to_take_writes(input)) {
    // The pause of a switch ends here, because the applications now write to the other site.
    if (std::exchange(last_outage_, std::nullopt)) ended_ = history_.incidents.back();
    return skip();
  }
  const bool is_writable = has_usable_writer(input.fleet, now);
  if (!observing_since_) {
    // A command may be what starts the cluster, so only the service begins with an outage.
    const bool is_outage =
        input.request.kind() == RunKind::Watch && now - awake_since_ >= kReportingTime;
    if (is_writable || is_outage) observing_since_ = counted_until_ = now;
    return;
  }

  add_time(&AvailabilityBucket::observed, now - *previous, input.now.utc, history_);
  if (const NodeState* witness = find_commit_witness(input.fleet, now)) {
    const Tick sampled_at = witness->last_seen.value_or(now);
    for (const protocol::Episode& pause : witness->health->outcomes.commit_pauses) {
      if (pause.age < 0s || pause.age > kMaxPauseAge) continue;
      const Tick end = sampled_at - pause.age;
      const Duration length = std::clamp(pause.length, Duration{0}, now - *observing_since_);
      if (end - counted_until_ > kSampleJitter) add_outage(end - length, end, input.now);
    }
  }
  if (!is_writable) add_outage(*previous, now, input.now);
  if (!last_outage_) return;

  Incident& incident = history_.incidents.back();
  // A diagnosis gets more precise while it lasts: a member that pauses turns out to be deadlocked.
  const bool is_refined = cause.rank == cause_rank_ && cause.reason == incident.reason;
  if ((cause.rank > cause_rank_ || is_refined) && now - *last_outage_ <= kMaxCauseDelay) {
    cause_rank_ = cause.rank;
    incident.reason = cause.reason;
    incident.cause = truncated(cause.text, kMaxConditionMessage);
  }
  if (now - *last_outage_ < kIncidentGap) return;
  last_outage_.reset();
  ended_ = incident;
}

void AvailabilityTracker::add_outage(Tick from, Tick to, Now now) {
  from = std::max(from, counted_until_);
  if (to <= from) return;
  counted_until_ = to;
  add_time(&AvailabilityBucket::unavailable, to - from, now.utc, history_);

  std::vector<Incident>& incidents = history_.incidents;
  const Utc start = now.utc - (now.tick - from);
  if (!last_outage_) {
    // An earlier run may have begun the incident.
    const Duration gap = incidents.empty() ? Duration::max() : start - incidents.back().end();
    const bool continues = std::chrono::abs(gap) < kIncidentGap;
    if (!continues && incidents.size() >= kKeptIncidents) incidents.erase(incidents.begin());
    if (!continues) incidents.push_back({.start = start});
    last_outage_ = from - (continues ? gap : 0s);
    cause_rank_ = incidents.back().cause.empty() ? 0 : std::numeric_limits<int>::max();
  }
  incidents.back().length += to - *std::exchange(last_outage_, to);
  incidents.back().unavailable += to - from;
}

AvailabilityView summarize_availability(const AvailabilityHistory& history, Utc now) {
  AvailabilityView view{.hour = sum_buckets(history.minutes, 1min, 1h, now),
                        .day = sum_buckets(history.hours, 1h, 24h, now),
                        .month = sum_buckets(history.hours, 1h, 30 * 24h, now)};
  for (const Incident& incident : history.incidents | std::views::reverse) {
    if (now - incident.end() <= 30 * 24h) view.incidents.push_back(incident);
  }
  return view;
}

}  // namespace skep::coordinator
