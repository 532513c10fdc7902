#include "coordinator/health/trend.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "common/time.h"
#include "coordinator/health/earlier_ages.h"

namespace skep::coordinator {
namespace {

/// A conflict rate over fewer write sets is not meaningful.
constexpr double kMinWriteSets = 1'000;
constexpr Duration kRecentConflictTime{30'000};

constexpr std::size_t kGrowthSamples = 3;
/// The time until the agent has measured its volumes again after a state transfer.
constexpr Duration kTransferSettleTime{90'000};
/// Galera resets its latency statistics once a minute (evs.stats_report_period).
constexpr Duration kViewSettleTime{90'000};
constexpr Duration kUsageWindow{3'600'000};
constexpr Duration kUsageInterval{60'000};
constexpr Duration kMinUsageWindow{600'000};
/// An hour's growth says something about the next day, but ten minutes' does not.
constexpr int kMaxExtrapolation = 25;
/// Forecasts beyond this are too unreliable to report.
constexpr Duration kForecastHorizon{std::chrono::hours(24 * 30)};
/// Bounds the memory that a faulty agent can consume.
constexpr std::size_t kMaxVolumes = 8;

template <typename Point>
void append_point(std::deque<Point>& points, const Point& point, Duration interval,
                  Duration window) {
  if (!points.empty() && point.at - points.back().at < interval) return;
  points.push_back(point);
  while (point.at - points.front().at > window) points.pop_front();
}

/// Returns the latest point that is at least `age` older than the last one, or else the first.
template <typename Point>
const Point& point_before(const std::deque<Point>& points, Duration age) {
  const auto found = std::find_if(points.rbegin(), points.rend(), [&](const Point& point) {
    return points.back().at - point.at >= age;
  });
  return found == points.rend() ? points.front() : *found;
}

/// Returns how soon a volume is full that has grown from `earlier` to its present usage in
/// `elapsed`.
std::optional<Duration> extrapolate(Bytes earlier, const protocol::Volume& volume,
                                    Duration elapsed) {
  if (volume.used <= earlier) return std::nullopt;
  const auto growth = static_cast<double>(volume.used.count - earlier.count);
  const auto free_space = static_cast<double>(volume.available().count);
  const double milliseconds = free_space / growth * static_cast<double>(elapsed.count());
  if (milliseconds > static_cast<double>(kForecastHorizon.count())) return std::nullopt;
  return Duration(static_cast<std::int64_t>(milliseconds));
}

}  // namespace

Trend::Trend(const TrendHistory& history, Now now) {
  const Duration unobserved = now.utc - history.saved_at;
  const bool is_recent = std::chrono::abs(unobserved) < kMaxUnobservedTime;
  // After the wall clock was set far back, nothing says how old the history is.
  if (unobserved < Duration{0} && !is_recent) return;
  const Tick saved_at = now.tick - std::max(unobserved, Duration{0});
  for (const VolumeHistory& volume : history.volumes) {
    const auto to_point = [&](const UsageRecord& record) {
      return UsagePoint{saved_at - record.age,
                        {volume.latest.size, record.used, volume.latest.reserved}};
    };
    for (const UsageRecord& record : volume.hourly)
      hourly_usage_[volume.name].push_back(to_point(record));
    if (!is_recent) continue;
    for (const UsageRecord& record : volume.recent)
      earlier_usage_[volume.name].push_back(to_point(record));
  }
  if (!is_recent || history.settled_view == 0) return;
  view_ = history.settled_view;
  view_since_ = now.tick - kMaxUnobservedTime;
}

TrendHistory Trend::history(Now now) const {
  const auto to_records = [&](const std::deque<UsagePoint>& points) {
    std::vector<UsageRecord> records;
    for (const UsagePoint& point : points)
      records.push_back({now.tick - point.at, point.volume.used});
    return records;
  };
  TrendHistory saved{.saved_at = now.utc, .settled_view = view_is_recent_ ? 0 : view_};
  for (const auto& [name, hourly] : hourly_usage_) {
    if (saved.volumes.size() == kMaxVolumes) break;
    VolumeHistory volume{
        .name = name, .latest = hourly.back().volume, .hourly = to_records(hourly)};
    if (const auto recent = usage_.find(name); recent != usage_.end()) {
      volume.latest = recent->second.back().volume;
      volume.recent = to_records(recent->second);
    }
    saved.volumes.push_back(std::move(volume));
  }
  return saved;
}

// Neither the time nor the growth between two runs counts. What a command has written meanwhile,
// such as an import or a new image, says nothing about the next hours.
void Trend::resume_usage(const std::string& name, const UsagePoint& first) {
  const auto earlier = earlier_usage_.extract(name);
  if (earlier.empty()) return;
  const UsagePoint& last = earlier.mapped().back();
  for (UsagePoint point : earlier.mapped()) {
    const std::uint64_t shifted = point.volume.used.count + first.volume.used.count;
    point.volume.used.count = shifted - std::min(shifted, last.volume.used.count);
    point.at += first.at - last.at;
    usage_[name].push_back(point);
  }
}

void Trend::add_volumes(const std::map<std::string, protocol::Volume>& volumes, Tick at) {
  for (const auto& [name, volume] : volumes) {
    auto entry = usage_.find(name);
    if (entry == usage_.end()) {
      if (usage_.size() >= kMaxVolumes) continue;
      entry = usage_.try_emplace(name).first;
      resume_usage(name, {at, volume});
    }
    auto& points = entry->second;
    // A different size means a new disk or file system, so the history no longer applies.
    if (!points.empty() && points.back().volume.size != volume.size) points.clear();
    append_point(points, {at, volume}, kUsageInterval, kUsageWindow);
    append_point(hourly_usage_[name], {at, volume}, std::chrono::hours(1), std::chrono::weeks(1));
  }
}

void Trend::add_sample(const protocol::Health& health, Tick at) {
  // An SST refills the data directory, and a restored copy is removed again. Neither is growth.
  const bool has_copy = health.backup && health.backup->job &&
                        health.backup->job->kind != protocol::BackupJobKind::Create &&
                        health.backup->job->kind != protocol::BackupJobKind::Prune &&
                        health.backup->job->kind != protocol::BackupJobKind::Merge;
  if (health.galera.transfer.in_progress || has_copy)
    ignore_volumes_until_ = at + kTransferSettleTime;
  if (at < ignore_volumes_until_) {
    usage_.clear();
    earlier_usage_.clear();
  } else {
    add_volumes(health.volumes, at);
  }
  if (!health.galera.answered) {
    loads_.clear();
    queues_.clear();
    return;
  }
  if (std::exchange(view_, health.galera.view) != health.galera.view) view_since_ = at;
  view_is_recent_ = at - view_since_ < kViewSettleTime;
  const protocol::GaleraLoad& load = health.galera.load;
  const bool counters_reset = !loads_.empty() && load.write_sets < loads_.back().load.write_sets;
  if (counters_reset) loads_.clear();
  append_point(loads_, {at, load}, kTrendInterval, kTrendWindow);
  queues_.push_back(load.receive_queue);
  while (queues_.size() > kGrowthSamples + 1) queues_.pop_front();
}

std::optional<double> Trend::conflict_rate() const {
  if (loads_.empty()) return std::nullopt;
  using protocol::GaleraLoad;
  // Doubles, because arbitrary values from an agent could overflow an integer subtraction.
  const auto growth = [this](const LoadPoint& since, std::int64_t GaleraLoad::*counter) {
    return static_cast<double>(loads_.back().load.*counter) -
           static_cast<double>(since.load.*counter);
  };
  const auto rate = [&](const LoadPoint& since) {
    return growth(since, &GaleraLoad::conflicts) /
           std::max(growth(since, &GaleraLoad::write_sets), 1.0);
  };
  if (growth(loads_.front(), &GaleraLoad::write_sets) < kMinWriteSets) return std::nullopt;
  // A failover or a schema change aborts many transactions at once, and is over.
  return std::min(rate(loads_.front()), rate(point_before(loads_, kRecentConflictTime)));
}

bool Trend::is_queue_growing() const {
  if (queues_.size() <= kGrowthSamples) return false;
  for (std::size_t i = 1; i < queues_.size(); ++i) {
    if (queues_[i] <= queues_[i - 1]) return false;
  }
  return true;
}

std::optional<Duration> Trend::time_until_full(const std::string& volume) const {
  const auto entry = usage_.find(volume);
  if (entry == usage_.end() || entry->second.empty()) return std::nullopt;
  const auto& points = entry->second;
  const UsagePoint& last = points.back();
  const Duration observed = last.at - points.front().at;
  if (observed < kMinUsageWindow) return std::nullopt;
  const UsagePoint& middle = point_before(points, kMinUsageWindow / 2);
  const UsagePoint& earlier = point_before(points, kMinUsageWindow);
  // One step, such as a new image, or an import that has ended, says nothing about the next hours.
  // So the slowest of three rates counts: that of all the time, and of each half of the latest.
  Duration left{0};
  for (const auto& [from, to] : {std::pair(&points.front(), &last), std::pair(&earlier, &middle),
                                 std::pair(&middle, &last)}) {
    const auto forecast = extrapolate(from->volume.used, to->volume, to->at - from->at);
    if (!forecast) return std::nullopt;
    left = std::max(left, *forecast - (last.at - to->at));
  }
  return left <= kMaxExtrapolation * observed ? std::optional(left) : std::nullopt;
}

std::optional<Duration> Trend::long_term_time_until_full(const std::string& volume) const {
  constexpr std::ptrdiff_t kPointsPerDay = 24;
  const auto entry = hourly_usage_.find(volume);
  if (entry == hourly_usage_.end() || std::ssize(entry->second) < 2 * kPointsPerDay)
    return std::nullopt;
  const auto& points = entry->second;
  const auto lowest_of_day = [](const auto& start) {
    return std::ranges::min_element(start, start + kPointsPerDay, {},
                                    [](const UsagePoint& point) { return point.volume.used; })
        ->volume.used;
  };
  const auto last_day = points.end() - kPointsPerDay;
  protocol::Volume latest = points.back().volume;
  latest.used = lowest_of_day(last_day);
  return extrapolate(lowest_of_day(points.begin()), latest, last_day->at - points.front().at);
}

}  // namespace skep::coordinator
