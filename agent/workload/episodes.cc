#include "agent/workload/episodes.h"

#include <algorithm>

namespace skep::agent::workload {
namespace {

/// Nothing was observed in a longer gap, so an episode does not continue across it.
constexpr Duration kMaxObservationGap{10'000};

}  // namespace

void EpisodeLog::add(Tick from, Tick to) {
  if (is_open_ && has_recent(kMaxObservationGap, from)) from = std::min(from, intervals_.back().to);
  is_open_ = true;
  // A probe may notice an episode late, so this one can overlap several that are recorded.
  while (!intervals_.empty() && intervals_.back().to >= from) {
    from = std::min(from, intervals_.back().from);
    to = std::max(to, intervals_.back().to);
    intervals_.pop_back();
  }
  intervals_.push_back({from, to});
  if (intervals_.size() > protocol::kMaxEpisodes) intervals_.pop_front();
}

bool EpisodeLog::has_recent(Duration period, Tick now) const {
  return !intervals_.empty() && now - intervals_.back().to <= period;
}

protocol::Episodes EpisodeLog::report(Tick now) const {
  protocol::Episodes episodes;
  for (const auto& [from, to] : intervals_) {
    if (now - to <= protocol::kEpisodeMemory) episodes.push_back({now - to, to - from});
  }
  return episodes;
}

}  // namespace skep::agent::workload
