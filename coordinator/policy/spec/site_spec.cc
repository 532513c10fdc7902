#include "coordinator/policy/spec/site_spec.h"

#include <fmt/format.h>

#include "coordinator/model/nodes/site.h"

namespace skep::coordinator {

std::optional<protocol::SiteSpec> build_site_spec(const PolicyInput& input) {
  const ClusterState& state = input.state;
  if (!state.has(fact::kLeadership)) return std::nullopt;
  protocol::SiteSpec spec{.number = site_number(state),
                          .unpaired = state.get(fact::kUnpairedSites),
                          .known = state.get(fact::kLeadership),
                          .seed = state.get(fact::kSiteSeed),
                          .request = state.find(fact::kSiteRequest),
                          .delay = input.config.replica_of.delay,
                          .stop_before = state.get(fact::kStopBefore),
                          .resumptions = state.get(fact::kResumptions),
                          .differs = differs_from_source(state)};
  const auto& passwords = input.config.site_secrets.passwords;
  for (const Pairing& pairing : state.get(fact::kPairedSites)) {
    const auto password = passwords.find(pairing_id(spec.number, pairing.number));
    spec.paired.push_back({.number = pairing.number,
                           .name = pairing.name,
                           .promotable = pairing.promotable,
                           .addresses = pairing.addresses,
                           .password = password == passwords.end() ? Secret() : password->second});
  }
  // A former delayed replica may have been seeded as a partner before its skep.yaml was applied.
  if (spec.partner() != nullptr) spec.delay = Duration{0};
  return spec;
}

std::optional<Decision> learn_leadership(const PolicyInput& input) {
  const ClusterState& state = input.state;
  if (!is_paired(state)) return std::nullopt;
  for (const NodeState& node : input.fleet.nodes) {
    // Data that a seed has replaced may be from another line of primaries.
    if (!node.health || node.health->galera.state_uuid != state.get(fact::kStateUuid)) continue;
    const protocol::Leadership latest = latest_leadership(state, node.health->site);
    if (latest == state.get(fact::kLeadership)) continue;
    return Decision{
        .entries = {Put{{{fact::kLeadership, latest}}}},
        .event = EventKind::PrimaryChanged,
        .message = fmt::format("{} is the primary in epoch {}",
                               site_name(state, input.config, latest.primary), latest.epoch)};
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
