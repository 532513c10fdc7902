#include "coordinator/model/nodes/site.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "coordinator/model/nodes/routing.h"

namespace skep::coordinator {

protocol::SiteNumber site_number(const ClusterState& state) {
  return static_cast<protocol::SiteNumber>(state.get(fact::kSiteNumber));
}

bool is_paired(const ClusterState& state) {
  return state.has(fact::kPairedSites);
}

bool is_primary_site(const ClusterState& state) {
  return !state.has(fact::kLeadership) ||
         state.get(fact::kLeadership).primary == site_number(state);
}

bool differs_from_source(const ClusterState& state) {
  const DataCheckHistory& history = state.get(fact::kDataCheckHistory);
  return !history.source_differences.empty() && !is_primary_site(state) &&
         history.state_uuid == state.get(fact::kStateUuid);
}

protocol::Leadership latest_leadership(const ClusterState& state,
                                       const std::optional<protocol::SiteStatus>& status) {
  const protocol::Leadership& recorded = state.get(fact::kLeadership);
  return status && status->leadership.epoch > recorded.epoch ? status->leadership : recorded;
}

const Pairing* find_pairing(const ClusterState& state, std::string_view name) {
  for (const Pairing& pairing : state.get(fact::kPairedSites)) {
    if (pairing.name == name) return &pairing;
  }
  return nullptr;
}

const Pairing* promotable_pairing(const ClusterState& state) {
  for (const Pairing& pairing : state.get(fact::kPairedSites)) {
    if (pairing.promotable) return &pairing;
  }
  return nullptr;
}

std::string site_name(const ClusterState& state, const Config& config,
                      protocol::SiteNumber number) {
  if (number == site_number(state)) return config.cluster;
  for (const Pairing& pairing : state.get(fact::kPairedSites)) {
    if (pairing.number == number) return pairing.name;
  }
  return "site " + std::to_string(number);
}

std::optional<protocol::SiteStatus> current_site_status(const Fleet& fleet, Tick now) {
  std::vector<const NodeState*> reporting;
  for (const NodeState& node : fleet.nodes) {
    if (node.has_recent_sample(now) && node.health->site) reporting.push_back(&node);
  }
  if (reporting.empty()) return std::nullopt;

  const std::optional<NodeId> writer = current_writer(fleet, now);
  const NodeState* leading = std::ranges::max(reporting, {}, [&](const NodeState* node) {
    return std::pair(node->health->site->leadership.epoch, writer == node->name);
  });
  protocol::SiteStatus merged = *leading->health->site;
  if (!merged.progress) return merged;

  for (const NodeState* node : reporting) {
    const protocol::SiteStatus& report = *node->health->site;
    // What a node says about an earlier epoch concerns another source.
    if (!report.progress || report.leadership.epoch != merged.leadership.epoch) continue;
    if (report.progress->state <= merged.progress->state) continue;
    merged.progress = report.progress;
    merged.follower = report.follower;
    merged.source_series = report.source_series;
    merged.source_timeline = report.source_timeline;
    merged.error = report.error;
  }
  return merged;
}

}  // namespace skep::coordinator
