// Decides which image and settings each member runs with.
//
// Specs take them from the ledger and never from skep.yaml, so a value that was rejected or rolled
// back cannot return. In a running cluster, the reconfigure and upgrade operations change them.

#pragma once

#include <optional>
#include <string>

#include "coordinator/policy/plan.h"
#include "protocol/mariadb/binlog_settings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator {

/// Returns what skep.yaml asks for. If it names no release series, `current_series` is kept. That
/// is empty for a new cluster, which gets kDefaultSeries.
protocol::ServerSettings configured_settings(const Config& config,
                                             const std::string& current_series);

/// Converts settings as skep.yaml gives them to those of the members of `site`, and back. They
/// differ in the local GTID domain, unless `site` is 0.
protocol::ServerSettings for_site(protocol::ServerSettings settings, protocol::SiteNumber site);
protocol::ServerSettings without_site(protocol::ServerSettings settings, protocol::SiteNumber site);

/// Returns configured_settings() for the cluster's site, and for the series that its data has.
protocol::ServerSettings desired_settings(const PolicyInput& input);

/// Returns `desired` without a change of series. The rest is rolled out before an upgrade, while it
/// can still be rolled back.
protocol::ServerSettings before_upgrade(const protocol::ServerSettings& current,
                                        protocol::ServerSettings desired);

/// Returns the newest release series of any node, or "" if the cluster has no data.
std::string data_series(const PolicyInput& input);

/// Returns the node's own settings during a rollout, and otherwise the cluster's.
const protocol::ServerSettings& node_settings(const ClusterState& state, const NodeId& node);

/// Returns whether every node has `settings`, and the cluster has them too.
bool is_rolled_out(const PolicyInput& input, const protocol::ServerSettings& settings);

/// Returns the entry that gives `settings` to the cluster and all of its nodes.
Entry set_cluster_settings(const ClusterState& state, const protocol::ServerSettings& settings);

/// Removes the options that agents refuse from the stored settings. Up to Skep 1.1, a request to
/// the service could put them there. Without this, no spec would be accepted, not even one that
/// starts their removal. The members then restart one at a time, under permits.
std::optional<Decision> drop_unsafe_options(const PolicyInput& input);

/// Applies skep.yaml without a rollout if the operator starts a cluster in which no member runs.
/// Existing data keeps its series and image if skep.yaml has another series.
std::optional<Decision> apply_settings_while_stopped(const PolicyInput& input);

}  // namespace skep::coordinator
