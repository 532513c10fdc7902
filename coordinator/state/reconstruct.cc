#include "coordinator/state/reconstruct.h"

#include <algorithm>

#include "common/machine_name.h"
#include "common/reasons/agent.h"
#include "common/reasons/commands.h"
#include "common/reasons/galera.h"
#include "common/reasons/providers.h"
#include "common/strings.h"
#include "coordinator/config/limits.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/pki/site_secrets.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/bringup/node_number.h"
#include "coordinator/policy/bringup/positions.h"
#include "coordinator/policy/security/firewall.h"
#include "coordinator/state/adopted_credentials.h"
#include "coordinator/state/agreement.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator {
namespace {

using protocol::NodeSpec;
using protocol::Stage;

/// A rebuilt ledger counts incarnations from the start.
constexpr Incarnation kAdoptedIncarnation = 1;

/// Returns the value that all non-empty `values` share, or nullopt if they differ.
std::optional<std::string> common_value(const std::vector<std::string>& values) {
  std::string value;
  for (const std::string& candidate : values) {
    if (candidate.empty() || candidate == value) continue;
    if (!value.empty()) return std::nullopt;
    value = candidate;
  }
  return value;
}

Stage furthest_stage(const std::vector<NodeSnapshot>& snapshots) {
  Stage stage = Stage::Ordered;
  for (const NodeSnapshot& snapshot : snapshots) {
    if (snapshot.spec) stage = std::max(stage, snapshot.spec->target_stage);
  }
  return stage;
}

/// Lists each node with its value ("sw1 c1, sw2 c2"), followed by the fix.
std::string describe_conflict(const Config& config, const std::vector<NodeSnapshot>& snapshots,
                              const std::vector<std::string>& values) {
  std::string text;
  for (std::size_t i = 0; i < snapshots.size(); ++i) {
    if (!values[i].empty())
      text += (text.empty() ? "" : ", ") + snapshots[i].node.value + " " + values[i];
  }
  return text + ". Remove the nodes that do not belong from " + config.path +
         ", then run `skep state adopt`";
}

Result<void> check_same_cluster(const Config& config, const std::vector<NodeSnapshot>& snapshots) {
  std::vector<std::string> ids;
  std::vector<std::string> uuids;
  for (const NodeSnapshot& snapshot : snapshots) {
    ids.push_back(snapshot.state.cluster.value);
    // agreed_snapshot() reports a node that has missed a restore.
    const bool missed_restore = std::ranges::any_of(snapshots, [&](const NodeSnapshot& other) {
      return other.state.restore_epoch > snapshot.state.restore_epoch;
    });
    uuids.push_back(missed_restore ? "" : snapshot.state.state_uuid);
    const std::string& name = snapshot.spec ? snapshot.spec->cluster_name : std::string{};
    if (!name.empty() && name != config.cluster) {
      return Error{Code::Refused,
                   snapshot.node.value + " belongs to cluster " + name + ", but " + config.path +
                       " describes cluster " + config.cluster,
                   Reason::WrongCluster};
    }
  }
  const auto id = common_value(ids);
  if (!id)
    return Error{
        Code::Refused,
        "the nodes belong to different clusters: " + describe_conflict(config, snapshots, ids),
        Reason::WrongCluster};
  if (id->empty()) return Error{Code::NotFound, "none of the nodes belongs to a Skep cluster"};
  if (!common_value(uuids)) {
    return Error{Code::Refused,
                 "the nodes have different Galera state UUIDs: " +
                     describe_conflict(config, snapshots, uuids),
                 Reason::DataUuidMismatch};
  }
  return {};
}

bool has_peer(const NodeSpec& spec, const NodeId& machine) {
  return std::ranges::count(spec.peers, machine, &protocol::Peer::node) > 0;
}

/// After `skep replace --with`, skep.yaml may still lead to a node's previous host.
Result<void> check_newest_machines(const Config& config, const std::vector<NodeSnapshot>& snapshots,
                                   const NodeSpec& agreed) {
  for (const protocol::Peer& peer : agreed.peers) {
    const NodeId name = configured_name(peer.node);
    if (name == peer.node || find_in_roster(config.nodes, name) == nullptr ||
        has_peer(agreed, successor_name(peer.node)) ||
        std::ranges::count(snapshots, peer.node, &NodeSnapshot::node) > 0) {
      continue;
    }
    return Error{Code::Refused,
                 name.value + " has moved to the machine " + peer.node.value + " at " +
                     peer.private_address + ", which was not found. Correct the node's entry in " +
                     config.path,
                 Reason::MachineNotFound};
  }
  return {};
}

/// The new ledger takes each node's role from skep.yaml, which must therefore be right.
Result<void> check_roles(Config config, const NodeSpec& agreed) {
  for (NodeConfig& node : config.nodes) {
    node.role_edited = std::ranges::any_of(agreed.peers, [&](const protocol::Peer& peer) {
      return configured_name(peer.node) == configured_name(node.name) &&
             peer.arbitrator != (node.role == NodeRole::Arbitrator);
    });
  }
  return check_roles_unchanged(config);
}

Result<void> check_adopted_swarm_kind(const Config& config, const NodeSpec& agreed) {
  if (config.swarm == agreed.swarm.kind) return {};
  const std::string setting = "`swarm: " + std::string(to_string(agreed.swarm.kind)) + "`";
  return Error{
      Code::Refused,
      "the nodes were set up with " + setting + "; nothing was changed",
      Reason::ImmutableSetting,
      {.fix = {"Set " + setting + " in " + config.path + ", then run `skep state adopt`."}}};
}

class StateBuilder {
 public:
  StateBuilder(const Config& config, const std::vector<NodeSnapshot>& snapshots,
               const NodeSnapshot& agreed, Utc now)
      : config_(config), snapshots_(snapshots), agreed_(*agreed.spec), history_(agreed.state) {
    state_.cluster = config.cluster;
    state_.at = now;
  }

  StateFile build() {
    add_identity();
    add_nodes();
    add_roster();
    add_server_settings();
    if (agreed_.site) add_site(*agreed_.site);
    add_infrastructure();
    add_quorum_recovery();
    if (agreed_.down) add_teardown();
    add_bootstrap();
    return std::move(state_);
  }

 private:
  template <typename T>
  void set(Fact<T> key, std::optional<typename Fact<T>::Value> value) {
    state_.facts.apply({{key, std::move(value)}});
  }

  void add_completed_intent(const NodeId& node, IntentParams params) {
    state_.intents.push_back(
        {.node = node, .params = std::move(params), .state = IntentState::Done, .at = state_.at});
  }

  void add_identity() {
    set(fact::kClusterId, history_.cluster);
    set(fact::kClusterName, state_.cluster);
    set(fact::kTerm, history_.term);
    set(fact::kGeneration, history_.generation);
    set(fact::kEpoch, history_.epoch);
    if (history_.restore_epoch > 0) set(fact::kRestoreEpoch, history_.restore_epoch);
    set(fact::kAdoptedRevision, history_.credential_revision);
    set(fact::kIncarnation, kAdoptedIncarnation);
    if (!history_.state_uuid.empty()) set(fact::kStateUuid, history_.state_uuid);
    // A recovery that excludes a node appends its epoch to the Galera cluster name: "vega.4".
    const std::string& galera_name = agreed_.galera.cluster_name;
    const std::string& base_name =
        config_.galera.cluster_name.empty() ? config_.cluster : config_.galera.cluster_name;
    const auto dot = galera_name.rfind('.');
    if (galera_name != base_name && dot != std::string::npos) {
      set(fact::kGroupEpoch, parse_integer<Epoch>(galera_name.substr(dot + 1)));
    }
    if (!state_.facts.has(fact::kStateUuid)) return;
    set(fact::kHighestSeqno, history_.highest_seqno);
    set(fact::kSeqnoLoweredEpoch, history_.seqno_reset_epoch);
  }

  /// Returns the node number of an overlay address, or nullopt if it is in another subnet.
  std::optional<std::uint64_t> node_number(const std::string& address) const {
    for (std::uint32_t candidate = 0; candidate < kNodeNumberLimit; ++candidate) {
      if (overlay_address(agreed_.network.subnet, candidate) == address) return candidate;
    }
    return {};
  }

  void add_nodes() {
    for (const protocol::Peer& peer : agreed_.peers) {
      set(fact::kPrivateAddress.of(peer.node), peer.private_address);
      if (state_.facts.has(fact::kStateUuid)) set(fact::kServer.of(peer.node), peer.consul_server);
      set(fact::kNodeNumber.of(peer.node), node_number(peer.overlay_address));
      // The divergence point was lost with the ledger, so assume that any of its rows may be
      // unique.
      const auto uuid = state_.facts.find(fact::kStateUuid);
      if (peer.excluded && uuid) set(fact::kExcluded.of(peer.node), Exclusion{Position{*uuid, 0}});
    }
    // An unlisted node may still be serving, and may have rows that no other node has.
    for (const protocol::Peer& peer : agreed_.peers) {
      if (find_in_roster(config_.nodes, configured_name(peer.node)) == nullptr)
        set(fact::kNotAdopted.of(peer.node), true);
    }
    for (const NodeSnapshot& snapshot : snapshots_) {
      if (snapshot.state.restore_epoch < history_.restore_epoch) {
        set(fact::kPredatesRestore.of(snapshot.node), true);
      } else if (snapshot.spec && !snapshot.state.state_uuid.empty()) {
        add_member(snapshot.node, *snapshot.spec);
      }
    }
  }

  /// If a replacement was under way, the new machine becomes the node's own, and `skep up` asks to
  /// remove the old one.
  void add_roster() {
    set(fact::kRemovedPeers, agreed_.removed_peers);
    for (const protocol::Peer& peer : agreed_.peers) {
      const NodeId name = configured_name(peer.node);
      const NodeConfig* listed = find_in_roster(config_.nodes, name);
      if (!has_peer(agreed_, successor_name(peer.node))) {
        if (name != peer.node) set(fact::kCurrentMachine.of(name.value), peer.node);
      } else if (listed != nullptr) {
        NodeConfig old = *listed;
        old.name = peer.node;
        if (!old.address.empty()) old.address = old.private_address = peer.private_address;
        state_.facts.apply({roster_update(old)});
      }
    }
  }

  void add_member(const NodeId& node, const NodeSpec& spec) {
    const bool excluded = state_.facts.has(fact::kExcluded.of(node));
    const bool knows_exclusion = std::ranges::any_of(
        spec.peers, [&](const protocol::Peer& peer) { return peer.node == node && peer.excluded; });
    // The node's spec predates its exclusion, so its position must be checked before it joins.
    if (excluded && !knows_exclusion) return;
    const bool must_join = excluded || spec.galera.force_sst;
    if (spec.galera.run)
      set((must_join ? fact::kJoinAllowed : fact::kMember).of(node), kAdoptedIncarnation);
    if (spec.galera.force_sst) set(fact::kForceSstEpoch.of(node), spec.galera.epoch);
  }

  /// Each node keeps its own settings. If they differ, the next `skep up` finishes the rollout.
  void add_server_settings() {
    set(fact::kServerSettings, protocol::server_settings(agreed_.galera));
    for (const NodeSnapshot& snapshot : snapshots_) {
      if (state_.facts.has(fact::kPredatesRestore.of(snapshot.node))) continue;
      if (snapshot.spec && protocol::server_settings(snapshot.spec->galera) !=
                               protocol::server_settings(agreed_.galera))
        set(fact::kNodeSettings.of(snapshot.node),
            protocol::server_settings(snapshot.spec->galera));
    }
  }

  /// The leadership may be outdated. The next run learns the current one from the members.
  void add_site(const protocol::SiteSpec& site) {
    set(fact::kSiteNumber, site.number);
    set(fact::kUnpairedSites, site.unpaired);
    set(fact::kLeadership, site.known);
    if (!site.seed.state_uuid.empty()) set(fact::kSiteSeed, site.seed);
    set(fact::kStopBefore, site.stop_before);
    set(fact::kResumptions, site.resumptions);
    const std::vector<std::string> subnets = paired_subnets();
    std::vector<Pairing> pairings;
    for (const protocol::PairedSite& other : site.paired) {
      const std::size_t index = pairings.size();
      pairings.push_back({.number = other.number,
                          .name = other.name,
                          .promotable = other.promotable,
                          .addresses = other.addresses,
                          .subnet = index < subnets.size() ? subnets[index] : ""});
      state_.files[site_password_file(pairing_id(site.number, other.number))] =
          other.password.reveal() + "\n";
    }
    set(fact::kPairedSites, std::move(pairings));
  }

  /// Returns what the firewall admits beyond skep.yaml, in the order of the pairings that added it.
  std::vector<std::string> paired_subnets() const {
    const auto configured = build_firewall_spec(config_, agreed_.private_subnet).clients;
    std::vector<std::string> subnets = agreed_.firewall.clients;
    std::erase_if(subnets, [&](const std::string& subnet) { return contains(configured, subnet); });
    return subnets;
  }

  void add_infrastructure() {
    const Stage stage = furthest_stage(snapshots_);
    const NodeId creator = agreed_.peers.front().node;
    if (stage >= Stage::Quorate) set(fact::kQuorateGate, kAdoptedIncarnation);
    set(fact::kSwarmKind, agreed_.swarm.kind);
    const std::string& swarm = agreed_.swarm.cluster;
    if (swarm.empty()) return;
    set(fact::kSwarmId, swarm);
    set(fact::kJoinTokenVersion, agreed_.swarm.token_version);
    add_completed_intent(creator, SwarmInitIntent{kAdoptedIncarnation});
    if (stage >= Stage::Networked)
      add_completed_intent(creator, NetworkCreateIntent{kAdoptedIncarnation});
  }

  /// After a quorum recovery, excluded managers still have the old swarm and must leave it. If no
  /// spec says so yet, the request is restored and the survivor reports its result again.
  void add_quorum_recovery() {
    std::uint64_t requested = 0;
    std::uint64_t forced = 0;
    for (const NodeSnapshot& snapshot : snapshots_) {
      if (!snapshot.spec) continue;
      protocol::QuorumRecoverySpec request = snapshot.spec->swarm.quorum_recovery;
      if (request.number == 0) request = snapshot.spec->consul.quorum_recovery;
      std::uint64_t& highest = request.rejoin ? forced : requested;
      const auto limit = request.rejoin ? agreed_.swarm.quorum_recovery.number : history_.epoch;
      if (request.number <= highest || request.number > limit) continue;
      highest = request.number;
      if (request.rejoin) {
        set(fact::kSwarmForcedEpoch, highest);
      } else {
        set(fact::kQuorumRecovery, QuorumRecoveryRequest{highest, snapshot.node});
      }
    }
  }

  /// The next `skep up` finishes the teardown and starts a new incarnation.
  void add_teardown() {
    set(fact::kDown, DownState::InProgress);
    if (agreed_.purge) set(fact::kDownPurges, true);
    if (agreed_.wipe_data) set(fact::kDownWipesData, true);
    if (agreed_.rebuild == 0) return;
    set(fact::kErasure, agreed_.rebuild);
    set(fact::kRebuilding, true);
  }

  void add_bootstrap() {
    const Epoch epoch = history_.epoch;
    const auto bootstrapper = std::ranges::find_if(snapshots_, [&](const NodeSnapshot& snapshot) {
      return epoch > 0 && snapshot.state.bootstrap_epoch == epoch;
    });
    const auto uuid = state_.facts.find(fact::kStateUuid);
    if (uuid) set(fact::kBootstrapGate, kAdoptedIncarnation);
    if (bootstrapper == snapshots_.end()) return;
    BootstrapIntent bootstrap{.epoch = epoch};
    if (uuid) bootstrap.from = Position{.uuid = *uuid, .seqno = bootstrapper->state.highest_seqno};
    add_completed_intent(bootstrapper->node, bootstrap);
    // Without a UUID the first bootstrap is unconfirmed, so the same node continues it.
    if (!uuid) state_.intents.back().state = IntentState::Open;
  }

  const Config& config_;
  const std::vector<NodeSnapshot>& snapshots_;
  const NodeSpec& agreed_;
  const protocol::PersistentState& history_;
  StateFile state_;
};

}  // namespace

Result<StateFile> reconstruct_state(const Config& config,
                                    const std::vector<NodeSnapshot>& snapshots, Utc now,
                                    const NodeId& trusted) {
  RETURN_IF_ERROR(check_same_cluster(config, snapshots));
  ASSIGN_OR_RETURN(const auto agreed, agreed_snapshot(snapshots, trusted));
  RETURN_IF_ERROR(check_newest_machines(config, snapshots, *agreed.spec));
  RETURN_IF_ERROR(check_roles(config, *agreed.spec));
  RETURN_IF_ERROR(check_adopted_swarm_kind(config, *agreed.spec));
  StateFile state = StateBuilder(config, snapshots, agreed, now).build();
  RETURN_IF_ERROR(adopt_credentials(*agreed.spec, snapshots, state));
  return state;
}

}  // namespace skep::coordinator
