#include "coordinator/runtime/state/inherit.h"

#include <algorithm>

#include "common/reason.h"
#include "common/strings.h"
#include "coordinator/config/limits.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/policy/gate_bootstrap.h"
#include "coordinator/policy/node_number.h"
#include "coordinator/policy/positions.h"

namespace skep::coordinator {
namespace {

using protocol::NodeSpec;
using protocol::Stage;

/// All layers are of this one, as after any `up` that was not followed by a `down`.
constexpr Incarnation kRound = 1;

template <typename Value>
Value highest(const std::vector<Bequest>& all, Value protocol::Kept::*field) {
  Value most = protocol::Kept{}.*field;
  for (const Bequest& one : all) most = std::max(most, one.kept.*field);
  return most;
}

/// Who heard last that it was lowered knows better than who stood higher before.
std::int64_t highest_seqno(const std::vector<Bequest>& all) {
  const auto last = std::ranges::max_element(all, {}, [](const Bequest& one) {
    return std::pair(one.kept.lowered_in, one.kept.highest_seqno);
  });
  return last == all.end() ? -1 : last->kept.highest_seqno;
}

/// The one value that all tell who tell any; nothing where two differ.
std::optional<std::string> agreed(const std::vector<std::string>& told) {
  std::string value;
  for (const std::string& one : told) {
    if (one.empty() || one == value) continue;
    if (!value.empty()) return std::nullopt;
    value = one;
  }
  return value;
}

/// The goal of whoever heard last: goals are numbered through the whole cluster.
const NodeSpec* newest_goal(const std::vector<Bequest>& all) {
  const Bequest* newest = nullptr;
  for (const Bequest& one : all) {
    if (!one.goal) continue;
    const bool newer = newest == nullptr || std::pair(one.kept.term, one.kept.goal) >
                                                std::pair(newest->kept.term, newest->kept.goal);
    if (newer) newest = &one;
  }
  return newest == nullptr ? nullptr : &*newest->goal;
}

Stage furthest(const std::vector<Bequest>& all) {
  Stage stage = Stage::Ordered;
  for (const Bequest& one : all) {
    if (one.goal) stage = std::max(stage, one.goal->until);
  }
  return stage;
}

/// "sw1 c1, sw2 c2", and how a person says which is the one.
std::string choice(const Config& config, const std::vector<Bequest>& all,
                   const std::vector<std::string>& told) {
  std::string text;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (!told[i].empty()) text += (text.empty() ? "" : ", ") + all[i].node.value + " " + told[i];
  }
  return text + ". Take those of the wrong one out of " + config.path + ", then `skep adopt`";
}

Result<void> one_cluster(const Config& config, const std::vector<Bequest>& all) {
  std::vector<std::string> ids;
  std::vector<std::string> uuids;
  for (const Bequest& one : all) {
    ids.push_back(one.kept.cluster.value);
    uuids.push_back(one.kept.state_uuid);
    const std::string& name = one.goal ? one.goal->cluster_name : std::string{};
    if (!name.empty() && name != config.cluster) {
      return Error{Code::Refused,
                   one.node.value + " is of cluster " + name + ", and " + config.path + " of " +
                       config.cluster,
                   Reason::WrongCluster};
    }
  }
  const auto id = agreed(ids);
  if (!id)
    return Error{Code::Refused,
                 "the nodes belong to different clusters: " + choice(config, all, ids),
                 Reason::WrongCluster};
  if (id->empty()) return Error{Code::NotFound, "no node belongs to a cluster of skep"};
  if (!agreed(uuids)) {
    return Error{
        Code::Refused,
        "the nodes keep different state UUIDs, two histories: " + choice(config, all, uuids),
        Reason::DataUuidMismatch};
  }
  return {};
}

class Ledgered {
 public:
  Ledgered(const Config& config, const std::vector<Bequest>& all, Utc now)
      : config_(config), all_(all), newest_(*newest_goal(all)) {
    state_.cluster = config.cluster;
    state_.at = now;
  }

  StateFile write() {
    who();
    nodes();
    layers();
    regained();
    if (newest_.down) taken_off();
    seed();
    state_.files["secrets/gossip_key"] = newest_.consul.gossip_key.reveal() + "\n";
    return std::move(state_);
  }

 private:
  template <typename T>
  void set(Fact<T> key, std::optional<typename Fact<T>::Value> value) {
    state_.facts.apply({{key, std::move(value)}});
  }

  void done(const NodeId& node, IntentParams params) {
    state_.intents.push_back(
        {.node = node, .params = std::move(params), .state = IntentState::Done, .at = state_.at});
  }

  void who() {
    for (const Bequest& one : all_) {
      if (!one.kept.cluster.empty()) set(fact::kClusterId, one.kept.cluster);
    }
    set(fact::kClusterName, state_.cluster);
    set(fact::kTerm, highest(all_, &protocol::Kept::term));
    set(fact::kGeneration, highest(all_, &protocol::Kept::goal));
    set(fact::kEpoch, highest(all_, &protocol::Kept::epoch));
    set(fact::kIncarnation, kRound);
    for (const Bequest& one : all_) {
      if (!one.kept.state_uuid.empty()) set(fact::kStateUuid, one.kept.state_uuid);
    }
    // Since a recovery that left a node out the group has another name: "vega.4".
    const std::string& group = newest_.galera.cluster_name;
    const std::string& own =
        config_.galera.cluster_name.empty() ? config_.cluster : config_.galera.cluster_name;
    const auto dot = group.rfind('.');
    if (group != own && dot != std::string::npos) {
      set(fact::kGroupEpoch, parse_integer<Epoch>(group.substr(dot + 1)));
    }
    if (!state_.facts.has(fact::kStateUuid)) return;
    set(fact::kHighestSeqno, highest_seqno(all_));
    set(fact::kSeqnoLoweredEpoch, highest(all_, &protocol::Kept::lowered_in));
  }

  /// Returns the node number of an overlay address, or nullopt if it is in another subnet.
  std::optional<std::uint64_t> number(const std::string& address) const {
    for (std::uint32_t one = 0; one < kNumbersMost; ++one) {
      if (overlay_address(newest_.network.subnet, one) == address) return one;
    }
    return {};
  }

  void nodes() {
    for (const protocol::Peer& peer : newest_.peers) {
      set(fact::kPrivateAddress.of(peer.node), peer.private_address);
      set(fact::kNodeNumber.of(peer.node), number(peer.overlay_address));
      // From where the others went on is forgotten: whatever it holds may be rows of its own.
      const auto uuid = state_.facts.find(fact::kStateUuid);
      if (peer.left_out && uuid) set(fact::kExcluded.of(peer.node), Exclusion{Position{*uuid, 0}});
    }
    // It may serve, and have rows that nobody else has.
    for (const NodeId& node : left_behind(config_, all_)) set(fact::kNotAdopted.of(node), true);
    for (const Bequest& one : all_) {
      if (one.goal && !one.kept.state_uuid.empty()) member(one.node, *one.goal);
    }
  }

  void member(const NodeId& node, const NodeSpec& goal) {
    const bool left_out = state_.facts.has(fact::kExcluded.of(node));
    const bool knows_it = std::ranges::any_of(
        goal.peers, [&](const protocol::Peer& peer) { return peer.node == node && peer.left_out; });
    // Its goal is of before that: it is asked where it stands first.
    if (left_out && !knows_it) return;
    const bool has_yet_to_join = left_out || goal.galera.anew;
    if (goal.galera.run)
      set((has_yet_to_join ? fact::kJoinAllowed : fact::kMember).of(node), kRound);
    if (goal.galera.anew) set(fact::kForceSstEpoch.of(node), goal.galera.epoch);
  }

  void layers() {
    const Stage stage = furthest(all_);
    const NodeId maker = newest_.peers.front().node;
    if (stage >= Stage::Quorate) set(fact::kQuorateGate, kRound);
    const std::string& swarm = newest_.swarm.cluster;
    if (swarm.empty()) return;
    set(fact::kSwarmId, swarm);
    done(maker, SwarmInitIntent{kRound});
    if (stage >= Stage::Networked) done(maker, NetworkCreateIntent{kRound});
  }

  /// Who was left out with the majority of the managers holds a swarm of its own, and is to leave
  /// it; where nobody was told so yet, the keeper says again what came of it.
  void regained() {
    std::uint64_t kept = 0;
    std::uint64_t forced = 0;
    for (const Bequest& one : all_) {
      if (!one.goal) continue;
      const protocol::RegainSpec& regain = one.goal->swarm.regain;
      std::uint64_t& highest = regain.anew ? forced : kept;
      if (regain.number <= highest) continue;
      highest = regain.number;
      if (regain.anew) {
        set(fact::kSwarmForcedEpoch, highest);
      } else {
        set(fact::kQuorumRecovery, QuorumRecoveryRequest{highest, one.node});
      }
    }
  }

  /// The next `up` ends the `down`, and begins the round after it.
  void taken_off() {
    set(fact::kDown, DownState::InProgress);
    if (newest_.purge) set(fact::kDownPurges, true);
    if (newest_.wipe_data) set(fact::kDownWipesData, true);
  }

  void seed() {
    const Epoch epoch = highest(all_, &protocol::Kept::epoch);
    const auto seeder = std::ranges::find_if(
        all_, [&](const Bequest& one) { return epoch > 0 && one.kept.begun == epoch; });
    const auto uuid = state_.facts.find(fact::kStateUuid);
    if (uuid) set(fact::kBootstrapGate, kRound);
    if (seeder == all_.end()) return;
    BootstrapIntent bootstrap{.epoch = epoch};
    if (uuid) bootstrap.from = Position{.uuid = *uuid, .seqno = seeder->kept.highest_seqno};
    done(seeder->node, bootstrap);
    // Nothing was committed under it yet as far as anybody knows: its node goes on with it.
    if (!uuid) state_.intents.back().state = IntentState::Open;
  }

  const Config& config_;
  const std::vector<Bequest>& all_;
  const NodeSpec& newest_;
  StateFile state_;
};

}  // namespace

Result<StateFile> inherit(const Config& config, const std::vector<Bequest>& bequests, Utc now) {
  if (auto one = one_cluster(config, bequests); !one) return std::move(one).error();
  const NodeSpec* newest = newest_goal(bequests);
  if (newest == nullptr || newest->peers.empty()) {
    return Error{Code::Refused,
                 "no node keeps a goal that can be read: what the cluster was told is lost",
                 Reason::NoStoredSpec};
  }
  return Ledgered(config, bequests, now).write();
}

std::vector<NodeId> left_behind(const Config& config, const std::vector<Bequest>& bequests) {
  std::vector<NodeId> left;
  const NodeSpec* newest = newest_goal(bequests);
  if (newest == nullptr) return left;
  for (const protocol::Peer& peer : newest->peers) {
    const bool named =
        std::ranges::find(config.nodes, peer.node, &NodeConfig::name) != config.nodes.end();
    if (!named) left.push_back(peer.node);
  }
  return left;
}

}  // namespace skep::coordinator
