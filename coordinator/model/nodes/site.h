// The cluster's part in a pairing with other clusters (agent/site/README.md), according to the
// ledger and to the nodes' reports.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "coordinator/config/config.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/nodes/fleet.h"
#include "protocol/report/site_status.h"

namespace skep::coordinator {

/// Returns fact::kSiteNumber.
protocol::SiteNumber site_number(const ClusterState& state);

/// Returns whether the cluster has a replica, or follows a primary.
bool is_paired(const ClusterState& state);

/// Returns whether the latest leadership that the ledger has names this site. That is also true of
/// a cluster that was never paired. A primary can still be closed; see protocol::SiteRole.
bool is_primary_site(const ClusterState& state);

/// Returns whether this is a replica whose present data a comparison has found to differ from its
/// source's.
bool differs_from_source(const ClusterState& state);

/// Returns fact::kLeadership, unless `status` has a higher epoch.
protocol::Leadership latest_leadership(const ClusterState& state,
                                       const std::optional<protocol::SiteStatus>& status);

/// Each returns null if there is no such pairing. The result is valid until `state` changes.
const Pairing* find_pairing(const ClusterState& state, std::string_view name);
const Pairing* promotable_pairing(const ClusterState& state);

/// Returns the `cluster` setting of this site or of a paired one, or else a name such as "site 3".
std::string site_name(const ClusterState& state, const Config& config, protocol::SiteNumber number);

/// Merges the recent reports of the online nodes. Returns nullopt if there is none.
///
/// The report with the highest epoch counts, and among several the writer's. Only the follower
/// knows how a replica follows, so `progress`, `follower`, `source_*` and `error` come from
/// the node whose FollowState is last in the order of that enum.
std::optional<protocol::SiteStatus> current_site_status(const Fleet& fleet, Tick now);

}  // namespace skep::coordinator
