// Turns the ledger's decisions into each node's spec, the complete desired state of that node.
//
// Nothing is chosen here that must survive a crash. Who bootstraps Galera, creates the network or
// is stopped for maintenance is read from the ledger, so it is on disk before a node can act on it,
// and a restarted coordinator asks for the same.
//
// build_spec() first lets the node advance to its first closed gate (../README.md). A restore, an
// operation and a recovery may then override that, in this order, but none of them starts a member.

#include "coordinator/policy/spec/spec_builder.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <utility>

#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "common/sha256.h"
#include "common/strings.h"
#include "coordinator/model/nodes/enrollment.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/bringup/gate_network.h"
#include "coordinator/policy/bringup/gate_quorate.h"
#include "coordinator/policy/bringup/node_number.h"
#include "coordinator/policy/bringup/plan_disk.h"
#include "coordinator/policy/maintenance/drain.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/server_roles.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/corruption.h"
#include "coordinator/policy/recovery/data_differences.h"
#include "coordinator/policy/recovery/lost_state.h"
#include "coordinator/policy/recovery/plan_quorum_recovery.h"
#include "coordinator/policy/recovery/recovery_state.h"
#include "coordinator/policy/recovery/restore.h"
#include "coordinator/policy/recovery/resync.h"
#include "coordinator/policy/security/accounts.h"
#include "coordinator/policy/security/certificates.h"
#include "coordinator/policy/security/client_tls.h"
#include "coordinator/policy/security/consul_credentials.h"
#include "coordinator/policy/security/firewall.h"
#include "coordinator/policy/spec/backup_spec.h"
#include "coordinator/policy/spec/live_import.h"
#include "coordinator/policy/spec/mixed_series.h"
#include "coordinator/policy/spec/server_settings.h"
#include "coordinator/policy/spec/site_spec.h"
#include "coordinator/policy/swarm/swarm.h"

namespace skep::coordinator {
namespace {

/// Galera's limit for wsrep_cluster_name, in bytes.
constexpr std::size_t kMaxGaleraClusterName = 32;

using protocol::BootstrapMode;
using protocol::NodeSpec;
using protocol::Stage;

std::string private_address(const PolicyInput& input, std::size_t index) {
  const NodeConfig& node = input.config.nodes[index];
  if (!node.private_address.empty()) return node.private_address;
  return input.state.get(fact::kPrivateAddress.of(node.name));
}

std::vector<protocol::Peer> peers(const PolicyInput& input) {
  std::vector<protocol::Peer> all;
  const protocol::ServerSettings configured = protocol::server_settings(input.config.galera);
  const auto& nodes = input.config.nodes;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const std::string address = private_address(input, i);
    // Skip machines that do not exist yet, so that they do not delay the others.
    if (address.empty() || host_owner(input.state, nodes[i]) != nodes[i].name) continue;
    const bool server = input.fleet.nodes[i].server;
    const protocol::ServerSettings& member = input.state.has(fact::kServerSettings)
                                                 ? node_settings(input.state, nodes[i].name)
                                                 : configured;
    all.push_back({.node = nodes[i].name,
                   .private_address = address,
                   .overlay_address = overlay_address(input.config.overlay_subnet,
                                                      node_number(input.state, nodes[i].name, i)),
                   .consul_server = server,
                   .swarm_manager = server,
                   .excluded = is_excluded(input.state, nodes[i].name),
                   .arbitrator = nodes[i].role == NodeRole::Arbitrator,
                   .client_port = member.client_port,
                   .drained = is_drained(input.state, nodes[i].name),
                   .published = member.publish});
  }
  return all;
}

/// Returns the configured name, plus ".EPOCH" after a restore or a recovery that excluded a node.
/// Galera rejects a peer with another name, so a node that returns with its old spec and another
/// history cannot rejoin by itself.
std::string galera_cluster_name(const PolicyInput& input) {
  const std::string& own = input.config.galera.cluster_name;
  const std::string& name = own.empty() ? input.config.cluster : own;
  const auto epoch = input.state.find(fact::kGroupEpoch);
  if (!epoch) return name;
  const std::string end = "." + std::to_string(*epoch);
  return name.substr(0, kMaxGaleraClusterName - end.size()) + end;
}

/// Returns the members in the order in which a node that needs an SST should ask them.
std::vector<NodeId> donors_for_sst(const PolicyInput& input, const NodeState& node) {
  const ClusterState& state = input.state;
  const bool has_data = is_member(state, node.name) && !node.galera_findings().stateless;
  const auto writer = current_writer(input.fleet, input.now.tick);
  const bool has_formed = state.get(fact::kFormedEpoch) == state.get(fact::kEpoch);
  if (has_data || !writer || !has_formed) return {};
  std::vector<NodeId> donors;
  for (const NodeState& other : input.fleet.nodes) {
    if (&other != &node && !other.arbitrator && is_member(state, other.name))
      donors.push_back(other.name);
  }
  // An SST copies the donor's differences too, and fails on a corrupt page.
  std::ranges::stable_sort(donors, {}, [&](const NodeId& name) {
    return std::pair(has_odd_data(state, name) || state.has(fact::kCorruptTable.of(name)),
                     donor_drawbacks(input.fleet.find(name)->health, name == writer));
  });
  return donors;
}

protocol::EndpointSpec build_endpoint_spec(const PolicyInput& input,
                                           const SpecEnvironment& environment) {
  protocol::EndpointSpec endpoint = input.config.client;
  endpoint.monitor = monitor_login(input, environment.keyring);
  endpoint.differing = odd_members(recorded_data_groups(input.state));
  endpoint.corrupt = corrupt_members(input.state);
  if (const Operation* operation = current_operation(input.state)) {
    const Step& step = operation->steps[operation->current];
    if (step.kind == StepKind::MoveWriter && step.state == StepState::Running)
      endpoint.switchover = {input.state.get(fact::kLastSwitchover), step.node};
  }
  return endpoint;
}

/// Includes both images of a rollout, so that all nodes receive the new archive at the same time
/// and keep the old one for a rollback.
protocol::ImageSources image_sources(const PolicyInput& input, std::vector<std::string> images) {
  for (const Operation& operation : input.state.get(fact::kOperations)) {
    if (const auto* upgrade = std::get_if<UpgradeParams>(&operation.params))
      images.insert(images.end(), {upgrade->from.image, upgrade->to.image});
    if (const auto* change = std::get_if<ReconfigureParams>(&operation.params))
      images.insert(images.end(), {change->from.image, change->to.image});
    if (const auto* restore = std::get_if<RestoreParams>(&operation.params))
      images.push_back(restore->server.image);
    if (const auto* alter = std::get_if<AlterParams>(&operation.params); alter && !alter->dry_run)
      images.emplace_back(protocol::kToolkitImage);
  }
  protocol::ImageSources sources = input.config.image_sources;
  std::erase_if(sources.archives, [&](const protocol::ImageArchive& archive) {
    return std::ranges::count(images, archive.image) == 0;
  });
  std::erase_if(sources.logins, [&](const protocol::RegistryLogin& login) {
    return std::ranges::none_of(images, [&](const std::string& image) {
      return !protocol::is_bundled_image(image) && protocol::registry_of(image) == login.registry;
    });
  });
  return sources;
}

/// Derives the number from the zone's name, so that adding a zone rarely restarts another's
/// members.
std::uint32_t galera_segment(const Config& config, const std::string& own_zone) {
  constexpr std::uint32_t kSegments = 255;
  if (own_zone.empty()) return 0;
  std::set<std::string> zones;
  for (const NodeConfig& node : config.nodes) zones.insert(node.zone);
  std::set<std::uint32_t> taken;
  std::uint32_t segment = 0;
  for (const std::string& zone : zones) {
    segment = *parse_integer<std::uint32_t>(sha256(zone).substr(0, 4), 16) % kSegments + 1;
    while (!taken.insert(segment).second) segment = segment % kSegments + 1;
    if (zone == own_zone) break;
  }
  return segment;
}

/// Returns the versions of the cluster's secret that are in use, oldest first.
std::vector<Secret> disk_secrets(const Facts& facts, const Keyring& keyring) {
  const CredentialState state = credential_state(facts, Credential::DiskKeys);
  std::vector<Secret> secrets;
  const std::uint64_t first = state.also_accepted() ? state.oldest() : state.version;
  for (std::uint64_t version = first; version <= state.version; ++version) {
    const Secret& secret = keyring.get({Credential::DiskKeys, version}).secret;
    if (!secret.empty()) secrets.push_back(secret);
  }
  return secrets;
}

NodeSpec with_node_settings(const PolicyInput& input, const CommonSpec& common,
                            const NodeState& node) {
  NodeSpec spec = common.spec;
  const auto& nodes = input.config.nodes;
  const auto own = std::find_if(nodes.begin(), nodes.end(),
                                [&](const NodeConfig& entry) { return entry.name == node.name; });
  if (own != nodes.end() && !own->disk.empty()) spec.disk.device = own->disk;
  if (own != nodes.end()) spec.galera.segment = galera_segment(input.config, own->zone);
  spec.disk.approved_disk = granted_disk(input.state, node.name);
  spec.node = node.name;
  for (const Secret& secret : common.disk_secrets)
    spec.disk.encryption.recovery_keys.push_back(protocol::recovery_key(secret, node.name));
  if (node.arbitrator) spec.backup = {};
  if (!node.arbitrator) spec.live_import = build_import_spec(input);
  spec.restore = restore_spec(input.state, node.name);
  if (spec.restore.staging && is_seeding(input.state))
    spec.backup.seed_repository = input.config.site_secrets.seed_repository;
  restrict_consul_tokens(node.name, node.server, spec.consul.acl);
  add_certificates(input, node, spec.tls);
  add_supplied_certificate(input.config, node, spec.tls);
  spec.galera.donors = preferred_donors(input, node.name);
  spec.galera.suspect_tables = suspect_tables(input.state);
  spec.galera.required_donor = required_donor(input.state, node.name);
  if (spec.galera.donors.empty()) spec.galera.donors = donors_for_sst(input, node);
  if (auto server = input.state.find(fact::kNodeSettings.of(node.name))) {
    std::ranges::replace(spec.engine.images, spec.galera.image, server->image);
    protocol::set_server_settings(spec.galera, *server);
  }
  spec.image_sources = image_sources(input, spec.engine.images);
  swarm_policy(input).add_node_spec(input, node, spec);
  return spec;
}

/// The operator may have removed a kept machine behind Skep's back, and a peer got its address.
std::vector<std::string> kept_addresses(const ClusterState& state,
                                        const std::vector<protocol::Peer>& peers) {
  std::vector<std::string> addresses;
  for (const auto& [name, machine] : state.facts.all(fact::kKeptMachine)) {
    const std::string& address = machine.private_address;
    if (!address.empty() &&
        std::ranges::count(peers, address, &protocol::Peer::private_address) == 0)
      addresses.push_back(address);
  }
  return addresses;
}

/// Jumbo frames must be configured: an interface does not show whether the switches carry them.
std::uint32_t mtu_between_hosts(const PolicyInput& input) {
  if (input.config.mtu != 0) return input.config.mtu;
  std::uint32_t mtu = protocol::kEthernetMtu;
  for (const NodeState& node : input.fleet.nodes) {
    const ReconcilerStatus* engine = node.reconciler(protocol::reconciler::kEngine);
    if (engine != nullptr && engine->report.findings.engine.mtu != 0)
      mtu = std::min(mtu, engine->report.findings.engine.mtu);
  }
  return mtu;
}

void add_galera_spec(const PolicyInput& input, const NodeState& node, Stage until, NodeSpec& spec) {
  const ClusterState& state = input.state;
  protocol::GaleraSpec& galera = spec.galera;
  galera.epoch = state.get(fact::kEpoch);
  galera.state_uuid = state.get(fact::kStateUuid);
  galera.highest_seqno = state.get(fact::kHighestSeqno);
  galera.seqno_reset_epoch = state.get(fact::kSeqnoLoweredEpoch);
  galera.recovery_generation = galera.epoch;
  galera.run = until == Stage::Serving;
  galera.force_sst = needs_forced_sst(state, node.name);
  galera.has_unique_rows = has_unique_rows(state, node.name);
  const Intent* intent = bootstrap_intent(state, galera.epoch);
  if (intent == nullptr) return;
  const auto& from = intent->as<BootstrapIntent>().from;
  // Only one node is told to bootstrap, and only while its attempt is open. A second bootstrap
  // would form a second Primary Component.
  if (intent->state == IntentState::Open && intent->node == node.name) {
    galera.bootstrap_node = node.name;
    galera.bootstrap_mode = from ? BootstrapMode::FromPosition : BootstrapMode::Empty;
    galera.bootstrap_position = from;
    galera.fresh = !from;
  } else if (intent->state == IntentState::Done && !from) {
    // Only during the first bring-up: rsync blocks the donor's writes for the whole copy.
    galera.fresh = state.get(fact::kFormedEpoch) != galera.epoch && !is_member(state, node.name) &&
                   node.position_findings().data == DataState::Empty;
  }
}

void add_account_task(const PolicyInput& input, const NodeState& node, NodeSpec& spec) {
  if (!spec.task) spec.task = node.account_task;
  if (spec.task && (spec.task->kind == protocol::TaskKind::ApplyAccounts ||
                    spec.task->kind == protocol::TaskKind::RunInitScripts))
    spec.accounts = accounts_to_apply(input.config, input.state);
}

/// Any other task comes first.
void add_checksum_task(const ClusterState& state, NodeSpec& spec) {
  const DataCheck& check = state.get(fact::kDataCheck);
  if (!spec.task && std::ranges::count(check.members, spec.node) > 0) spec.task = check.task;
}

/// Keeps a member stopped until its first turn to join after a restore. That ends an old garbd, and
/// makes the member's reconciler withdraw what it has reported about the old data.
void hold_until_restored_join(const ClusterState& state, const NodeState& node, NodeSpec& spec) {
  if (!predates_restore(state, node.name) || spec.target_stage != Stage::Networked) return;
  // An old copy of the ledger may not know that the node has joined.
  if (!node.health || holds_data(node, state.get(fact::kStateUuid))) return;
  spec.target_stage = Stage::Serving;
  spec.galera.stopped = true;
}

/// The target is raised because the reconciler that stops the member does not run below its stage.
void keep_member_stopped(ReasonCode reason, std::string message, NodeSpec& spec) {
  spec.target_stage = Stage::Serving;
  spec.galera.run = false;
  spec.galera.stopped = true;
  spec.wait_message = std::move(message);
  spec.wait_reason = reason;
}

/// Adds what an operation currently asks of the node.
void add_maintenance(const ClusterState& state, NodeSpec& spec) {
  spec.task = state.find(fact::kTask.of(spec.node));
  if (!spec.task) spec.task = permit_drain_task(state, spec.node);
  const Maintenance maintenance = state.get(fact::kMaintenance.of(spec.node));
  const bool leaving = maintenance == Maintenance::Leaving;
  // A stopped member is released if the cluster needs a bootstrap. It may have the newest data.
  const bool stays_stopped =
      maintenance == Maintenance::Stopped && is_gate_open(state, fact::kBootstrapGate);
  if (!stays_stopped && !leaving) return;
  keep_member_stopped(Reason::NodeInMaintenance, "an operation has stopped the member", spec);
  spec.down = leaving;
  spec.leave = leaving;
}

}  // namespace

CommonSpec build_common_spec(const PolicyInput& input, const SpecEnvironment& environment) {
  const Config& config = input.config;
  NodeSpec spec{.cluster = input.state.get(fact::kClusterId),
                .cluster_name = config.cluster,
                .peers = peers(input),
                .removed_peers = input.state.get(fact::kRemovedPeers),
                .private_subnet = environment.provider.private_subnet.empty()
                                      ? config.private_subnet
                                      : environment.provider.private_subnet,
                .packages = config.packages,
                .http_proxy = config.http_proxy,
                .disk = config.disk,
                .resolv = config.resolv,
                .engine = config.engine,
                .consul = config.consul,
                .galera = config.galera,
                .report_drift = config.report_drift};
  spec.motd = config.motd;
  spec.backup = build_backup_spec(input, environment.provider);
  spec.packages.default_el_repository = environment.provider.el_repository;
  for (const auto& [system, version] : input.state.facts.all(fact::kEngineVersion))
    spec.packages.pinned_versions.push_back({system, version});
  spec.consul.bootstrap_expect = static_cast<std::uint32_t>(count_servers(input.fleet.nodes));
  add_consul_credentials(input.state.facts, environment.keyring, config.security.consul_acls,
                         spec.consul);
  // From the ledger: an edit of skep.yaml must reach the members one at a time, in a rollout.
  protocol::set_server_settings(
      spec.galera, input.state.find(fact::kServerSettings).value_or(desired_settings(input)));
  spec.galera.cluster_name = galera_cluster_name(input);
  spec.endpoint = build_endpoint_spec(input, environment);
  spec.firewall = build_firewall_spec(config, spec.private_subnet);
  admit_paired_sites(input.state, spec.firewall);
  spec.firewall.blocked = kept_addresses(input.state, spec.peers);
  spec.site = build_site_spec(input);
  spec.credential_revision = credential_revision(input.state.facts);
  spec.network.subnet = config.overlay_subnet;
  spec.network.probe_image = config.probe_image;

  spec.engine.images = {spec.consul.image, spec.galera.image, spec.network.probe_image,
                        spec.endpoint.image};
  spec.tls = build_common_tls_spec(input, environment.keyring);
  swarm_policy(input).add_common_spec(input, environment.keyring, spec);
  return {.spec = std::move(spec),
          .disk_secrets = disk_secrets(input.state.facts, environment.keyring)};
}

namespace {

StageLimit limit_by_gates(const PolicyInput& input, const NodeState& node) {
  if (Gate gate = gate_quorate(input); !gate.open) return {Stage::Prepared, std::move(gate)};
  if (Gate gate = gate_promotion(input, node); !gate.open)
    return {Stage::Prepared, std::move(gate)};
  if (Gate gate = swarm_policy(input).gate(input, node); !gate.open)
    return {Stage::Quorate, std::move(gate)};
  if (Gate gate = gate_network(input, node); !gate.open) return {Stage::Swarmed, std::move(gate)};
  if (Gate gate = gate_join(input, node); !gate.open) return {Stage::Networked, std::move(gate)};
  return {Stage::Serving, Gate::pass()};
}

}  // namespace

StageLimit stage_limit(const PolicyInput& input, const NodeState& node) {
  StageLimit limit = limit_by_gates(input, node);
  const Stage maximum = target_stage(input);
  if (limit.until <= maximum) return limit;
  return {maximum,
          Gate::wait(Reason::TargetStageReached, "stopping at the requested stage, " +
                                                     std::string(protocol::to_string(maximum)))};
}

Stage target_stage(const PolicyInput& input) {
  return is_gate_open(input.state, fact::kBootstrapGate) ? Stage::Serving
                                                         : input.request.options<UpRequest>().until;
}

NodeSpec build_spec(const PolicyInput& input, const CommonSpec& common, const NodeState& node) {
  NodeSpec spec = with_node_settings(input, common, node);
  const StageLimit limit = stage_limit(input, node);
  spec.target_stage = limit.until;
  spec.wait_message = limit.gate.message;
  spec.wait_reason = limit.gate.reason;
  for (const protocol::RaftGroup group : swarm_policy(input).raft_groups()) {
    const bool is_consul = group == protocol::RaftGroup::Consul;
    (is_consul ? spec.consul.quorum_recovery : spec.swarm.quorum_recovery) =
        quorum_recovery_spec(input.state, node.name, group);
    (is_consul ? spec.consul.may_reset : spec.swarm.may_reset) =
        may_reset_state(input, node, group);
  }
  const Intent* network = input.state.intent(NetworkCreateIntent{current_incarnation(input.state)});
  spec.network.create =
      network != nullptr && network->state == IntentState::Open && network->node == node.name;
  if (spec.network.create) spec.network.mtu = mtu_between_hosts(input);
  add_galera_spec(input, node, limit.until, spec);
  spec.paused = is_paused(input.state, node.name);
  hold_until_restored_join(input.state, node, spec);
  add_maintenance(input.state, spec);
  add_account_task(input, node, spec);
  add_checksum_task(input.state, spec);
  // A recovery compares final positions, and those can be read only from stopped members.
  if (is_fenced(input, node)) {
    keep_member_stopped(Reason::StoppingForRecovery,
                        "waiting for all members to stop for position recovery", spec);
  }
  return spec;
}

NodeSpec build_teardown_spec(const PolicyInput& input, const CommonSpec& common,
                             const NodeState& node, Tick started) {
  NodeSpec spec = with_node_settings(input, common, node);
  const StopOrder order = stop_order(input, started);
  add_galera_spec(input, node, Stage::Serving, spec);
  // A bootstrap that `skep down` has interrupted must not start a member now.
  spec.galera.bootstrap_mode = BootstrapMode::None;
  spec.galera.bootstrap_node = {};
  spec.galera.fresh = false;
  const bool running = node.health && node.health->galera.container_running;
  const bool its_turn = order.stopping != nullptr && order.stopping->name == node.name;
  const bool stop_sent = node.spec.sent && node.spec.sent->galera.stopped;
  // Only a running member that awaits its turn may run. A stop is never taken back, and a member
  // that is down stays down, because it could otherwise rejoin behind the others' stops.
  spec.galera.stopped = order.step == StopStep::Teardown || its_turn || stop_sent || !running;
  spec.galera.run = !spec.galera.stopped;
  spec.down = order.step == StopStep::Teardown || (node.spec.sent && node.spec.sent->down);
  // A node without a running member idles, rather than repair what is about to be torn down.
  spec.target_stage = spec.down || running || stop_sent ? Stage::Serving : Stage::Enrolled;
  spec.purge = input.state.get(fact::kDownPurges);
  spec.wipe_data = input.state.get(fact::kDownWipesData);
  if (spec.down) spec.rebuild = input.state.get(fact::kErasure);
  spec.wait_message = order.message;
  spec.wait_reason = order.reason;
  return spec;
}

bool is_equivalent_spec(const NodeSpec& sent, NodeSpec desired) {
  desired.wait_message = sent.wait_message;
  desired.wait_reason = sent.wait_reason;
  // This rises with every write, so it is only sent along with other changes.
  desired.galera.highest_seqno = sent.galera.highest_seqno;
  // The managers' addresses matter only together with a new token.
  desired.swarm.managers = sent.swarm.managers;
  return sent == desired;
}

}  // namespace skep::coordinator
