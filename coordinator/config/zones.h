// Zones: groups of nodes that can fail together, such as racks or datacenters.

#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace skep::coordinator {

/// Returns the zones without which `votes` are no majority of a group of `size`. `votes` has the
/// zone of each voter that is present.
inline std::set<std::string> find_critical_zones(const std::vector<std::string>& votes,
                                                 std::size_t size) {
  std::set<std::string> critical;
  for (const std::string& zone : votes) {
    const auto held = static_cast<std::size_t>(std::ranges::count(votes, zone));
    if (!zone.empty() && 2 * (votes.size() - held) <= size) critical.insert(zone);
  }
  return critical;
}

/// Returns a zone without which the others are no majority. `votes` has the zone of each voter.
inline std::optional<std::string> find_dominant_zone(const std::vector<std::string>& votes) {
  const std::set<std::string> critical = find_critical_zones(votes, votes.size());
  return critical.empty() ? std::nullopt : std::optional(*critical.begin());
}

/// Moves `count` of the candidates to the front, so that they are spread as evenly as possible over
/// the zones. Otherwise earlier candidates are preferred.
template <typename Candidate, typename ZoneOf>
void spread_over_zones(std::vector<Candidate>& candidates, std::size_t count, ZoneOf zone_of) {
  const auto end =
      candidates.begin() + static_cast<std::ptrdiff_t>(std::min(count, candidates.size()));
  for (auto next = candidates.begin(); next != end; ++next) {
    const auto chosen_in_its_zone = [&](const Candidate& candidate) {
      return std::ranges::count(candidates.begin(), next, zone_of(candidate), zone_of);
    };
    const auto best = std::ranges::min_element(next, candidates.end(), {}, chosen_in_its_zone);
    std::rotate(next, best, best + 1);
  }
}

}  // namespace skep::coordinator
