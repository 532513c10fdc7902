#include "coordinator/health/trend.h"

#include <cstddef>

#include "common/time.h"

namespace skep::coordinator {
namespace {

/// A share of fewer write sets than these says nothing.
constexpr double kWriteSetsLeast = 1'000;

constexpr std::size_t kGrowingLooks = 3;
/// An agent's next look at its volumes after a state transfer.
constexpr Duration kCopySettles{90'000};
/// A volume's pace is that of the last hour, once ten minutes were seen.
constexpr Duration kFillWindow{3'600'000};
constexpr Duration kFillEvery{60'000};
constexpr Duration kFillLeast{600'000};
/// Fuller later than this is not told: no pace holds for so long.
constexpr Duration kFillHorizon{std::chrono::hours(24 * 30)};
/// Two are ours; what a node names beyond is not kept.
constexpr std::size_t kVolumesMost = 8;

double to_seconds(Duration duration) {
  return static_cast<double>(duration.count()) / 1'000.0;
}

template <typename Point>
void keep(std::deque<Point>& points, const Point& point, Duration every, Duration window) {
  if (!points.empty() && point.at - points.back().at < every) return;
  points.push_back(point);
  while (point.at - points.front().at > window) points.pop_front();
}

/// In doubles: what a node says may be any number.
template <typename Points>
double grown(const Points& points, std::int64_t protocol::GaleraLoad::*counter) {
  return static_cast<double>(points.back().load.*counter) -
         static_cast<double>(points.front().load.*counter);
}

}  // namespace

void Trend::take_volumes(const std::map<std::string, protocol::Volume>& volumes, Tick at) {
  for (const auto& [name, volume] : volumes) {
    auto place = fills_.find(name);
    if (place == fills_.end()) {
      if (fills_.size() >= kVolumesMost) continue;
      place = fills_.try_emplace(name).first;
    }
    auto& points = place->second;
    // Another disk, or a file system made anew, has no past.
    if (!points.empty() && points.back().volume.size != volume.size) points.clear();
    keep(points, {at, volume}, kFillEvery, kFillWindow);
  }
}

void Trend::take(const protocol::Health& health, Tick at) {
  // A whole copy empties the folder and fills it again: that is no pace.
  if (health.galera.transfer.under_way) copied_until_ = at + kCopySettles;
  if (at < copied_until_) {
    fills_.clear();
  } else {
    take_volumes(health.volumes, at);
  }
  if (!health.galera.answered) {
    loads_.clear();
    queues_.clear();
    return;
  }
  const protocol::GaleraLoad& load = health.galera.load;
  const bool anew = !loads_.empty() && (load.paused_ns < loads_.back().load.paused_ns ||
                                        load.write_sets < loads_.back().load.write_sets);
  if (anew) loads_.clear();
  keep(loads_, {at, load}, kTrendEvery, kTrendWindow);
  queues_.push_back(load.receive_queue);
  while (queues_.size() > kGrowingLooks + 1) queues_.pop_front();
}

std::optional<double> Trend::paused() const {
  if (loads_.empty() || loads_.back().at - loads_.front().at < kTrendLeast) return std::nullopt;
  const double paused_ns = grown(loads_, &protocol::GaleraLoad::paused_ns);
  return paused_ns / 1e9 / to_seconds(loads_.back().at - loads_.front().at);
}

std::optional<double> Trend::conflicts() const {
  if (loads_.empty()) return std::nullopt;
  const double sets = grown(loads_, &protocol::GaleraLoad::write_sets);
  if (sets < kWriteSetsLeast) return std::nullopt;
  return grown(loads_, &protocol::GaleraLoad::conflicts) / sets;
}

std::optional<double> Trend::write_sets() const {
  if (loads_.empty() || loads_.back().at - loads_.front().at < kTrendLeast) return std::nullopt;
  return grown(loads_, &protocol::GaleraLoad::write_sets) /
         to_seconds(loads_.back().at - loads_.front().at);
}

bool Trend::queue_grows() const {
  if (queues_.size() <= kGrowingLooks) return false;
  for (std::size_t i = 1; i < queues_.size(); ++i) {
    if (queues_[i] <= queues_[i - 1]) return false;
  }
  return true;
}

std::optional<Duration> Trend::full_in(const std::string& volume) const {
  const auto place = fills_.find(volume);
  if (place == fills_.end() || place->second.empty()) return std::nullopt;
  const FillPoint& first = place->second.front();
  const FillPoint& last = place->second.back();
  const Duration seen = last.at - first.at;
  if (seen < kFillLeast || last.volume.used <= first.volume.used) return std::nullopt;
  if (last.volume.used >= last.volume.size) return Duration{0};
  const auto grown = static_cast<double>(last.volume.used.count - first.volume.used.count);
  const auto room = static_cast<double>(last.volume.size.count - last.volume.used.count);
  const double milliseconds = room / grown * static_cast<double>(seen.count());
  if (milliseconds > static_cast<double>(kFillHorizon.count())) return std::nullopt;
  return Duration(static_cast<std::int64_t>(milliseconds));
}

}  // namespace skep::coordinator
