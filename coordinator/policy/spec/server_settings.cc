// Decides which image and settings each member runs with, and when they may change all at once.
//
// The ledger has the cluster's settings, and an override for each node that a rollout (a
// reconfigure or upgrade operation) has reached. A series is a release series of MariaDB, such as
// 10.11.
//
// Two invariants hold. A running member gets an edit of skep.yaml only in its turn of a rollout, so
// that a bad value stops one member and can be rolled back. And existing data changes its series
// only in an upgrade, because MariaDB cannot go back to an older one.

#include "coordinator/policy/spec/server_settings.h"

#include <algorithm>
#include <set>

#include "common/strings.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/options/binary_log.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "protocol/options/member_options.h"

namespace skep::coordinator {
namespace {

bool is_rollout(const Operation& operation) {
  return std::holds_alternative<ReconfigureParams>(operation.params) ||
         std::holds_alternative<UpgradeParams>(operation.params);
}

/// The node of an open bootstrap may have started its member without having reported that yet.
bool may_be_bootstrapping(const PolicyInput& input) {
  const Intent* bootstrap = bootstrap_intent(input.state, input.state.get(fact::kEpoch));
  if (bootstrap == nullptr || bootstrap->state != IntentState::Open) return false;
  const NodeState* node = input.fleet.find(bootstrap->node);
  return node == nullptr || node->phase != Phase::Online || !stuck_error(*node, input.now.tick);
}

/// Returns whether all nodes may get the settings of skep.yaml at once. A rollout needs a serving
/// cluster, so without this, a setting that keeps the first member from starting could not be
/// fixed.
bool may_skip_rollout(const PolicyInput& input) {
  const ClusterState& state = input.state;
  if (!input.request.applies_edits() || is_gate_open(state, fact::kBootstrapGate)) return false;
  if (std::ranges::any_of(state.get(fact::kOperations), is_rollout)) return false;
  if (may_be_bootstrapping(input)) return false;
  const bool has_data = state.has(fact::kStateUuid);
  const std::string& series = state.get(fact::kServerSettings).series;
  return std::ranges::none_of(input.fleet.nodes, [&](const NodeState& node) {
    const bool running =
        node.phase == Phase::Online && node.health && node.health->galera.container_running;
    // Dropping the override of such a node would start its upgraded data with the old series.
    const bool has_own_series = has_data && node_settings(state, node.name).series != series;
    return running || has_own_series;
  });
}

}  // namespace

protocol::ServerSettings configured_settings(const Config& config,
                                             const std::string& current_series) {
  protocol::ServerSettings server = protocol::server_settings(config.galera);
  if (server.series.empty()) server.series = protocol::series_of_image(server.image);
  if (server.series.empty()) server.series = current_series;
  if (server.series.empty()) server.series = kDefaultSeries;
  if (server.image.empty()) server.image = std::string(kDefaultServerImage) + ":" + server.series;
  return server;
}

protocol::ServerSettings for_site(protocol::ServerSettings settings, protocol::SiteNumber site) {
  options::change_local_domain(settings.settings, 0, site);
  return settings;
}

protocol::ServerSettings without_site(protocol::ServerSettings settings,
                                      protocol::SiteNumber site) {
  options::change_local_domain(settings.settings, site, 0);
  return settings;
}

protocol::ServerSettings desired_settings(const PolicyInput& input) {
  return for_site(configured_settings(input.config, data_series(input)), site_number(input.state));
}

protocol::ServerSettings before_upgrade(const protocol::ServerSettings& current,
                                        protocol::ServerSettings desired) {
  if (desired.series != current.series) desired.image = current.image;
  desired.series = current.series;
  return desired;
}

std::string data_series(const PolicyInput& input) {
  if (!input.state.has(fact::kStateUuid)) return "";
  std::string newest = input.state.get(fact::kServerSettings).series;
  for (const NodeState& node : input.fleet.nodes)
    newest =
        std::max(newest, node_settings(input.state, node.name).series, protocol::is_older_series);
  return newest;
}

const protocol::ServerSettings& node_settings(const ClusterState& state, const NodeId& node) {
  const auto own = fact::kNodeSettings.of(node);
  return state.get(state.has(own) ? own : fact::kServerSettings);
}

bool is_rolled_out(const PolicyInput& input, const protocol::ServerSettings& settings) {
  return input.state.get(fact::kServerSettings) == settings &&
         std::ranges::all_of(input.fleet.nodes, [&](const NodeState& node) {
           return node_settings(input.state, node.name) == settings;
         });
}

Entry set_cluster_settings(const ClusterState& state, const protocol::ServerSettings& settings) {
  Put put{{{fact::kServerSettings, settings}}};
  for (const NodeId& node : state.facts.nodes_with(fact::kNodeSettings))
    put.facts.unset(fact::kNodeSettings.of(node));
  return put;
}

std::optional<Decision> drop_unsafe_options(const PolicyInput& input) {
  Put put;
  std::set<std::string> dropped;
  const auto drop_from = [&](Fact<protocol::ServerSettings> key) {
    protocol::ServerSettings server = input.state.get(key);
    const auto count = std::erase_if(server.settings, [&](const std::string& line) {
      if (options::check_member_option(line)) return false;
      dropped.insert(options::printable_option_name(line));
      return true;
    });
    if (count > 0) put.facts.set(key, std::move(server));
  };
  drop_from(fact::kServerSettings);
  for (const NodeId& node : input.state.facts.nodes_with(fact::kNodeSettings))
    drop_from(fact::kNodeSettings.of(node));
  if (dropped.empty()) return std::nullopt;
  return Decision{.entries = {put},
                  .event = EventKind::SettingsChanged,
                  .message = "removed unsafe options of MariaDB: " + join(dropped, ", ")};
}

std::optional<Decision> apply_settings_while_stopped(const PolicyInput& input) {
  if (input.state.has(fact::kServerSettings) && !may_skip_rollout(input)) return std::nullopt;
  protocol::ServerSettings desired = desired_settings(input);
  if (!data_series(input).empty())
    desired = before_upgrade(input.state.get(fact::kServerSettings), desired);
  if (is_rolled_out(input, desired)) return std::nullopt;
  return Decision{
      .entries = {set_cluster_settings(input.state, desired)},
      .event = EventKind::SettingsChanged,
      .message = "starting MariaDB " + desired.series + " with the settings of skep.yaml"};
}

}  // namespace skep::coordinator
