#include "coordinator/policy/spec_builder.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "coordinator/model/servers.h"
#include "coordinator/policy/gate_bootstrap.h"
#include "coordinator/policy/gate_join.h"
#include "coordinator/policy/gate_network.h"
#include "coordinator/policy/gate_quorate.h"
#include "coordinator/policy/gate_swarm.h"
#include "coordinator/policy/node_number.h"
#include "coordinator/policy/pause.h"
#include "coordinator/policy/plan_disk.h"
#include "coordinator/policy/plan_quorum_recovery.h"
#include "coordinator/policy/plan_recover.h"
#include "coordinator/policy/stop_order.h"

namespace skep::coordinator {
namespace {

/// Galera's own limit of wsrep_cluster_name.
constexpr std::size_t kGroupNameMax = 32;

using protocol::NodeSpec;
using protocol::SeedKind;
using protocol::Stage;
using protocol::SwarmAct;

std::string private_address(const Situation& situation, std::size_t index) {
  const NodeConfig& node = situation.config.nodes[index];
  if (!node.private_address.empty()) return node.private_address;
  return situation.record.get(fact::kPrivateAddress.of(node.name));
}

std::vector<protocol::Peer> peers(const Situation& situation) {
  std::vector<protocol::Peer> all;
  const auto& nodes = situation.config.nodes;
  const std::size_t first = servers(nodes.size());
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const std::string address = private_address(situation, i);
    // A machine that is not made yet has no address; nobody waits for it here.
    if (address.empty()) continue;
    all.push_back(
        {.node = nodes[i].name,
         .private_address = address,
         .overlay_address = overlay_address(situation.config.overlay_subnet,
                                            number_of(situation.record, nodes[i].name, i)),
         .consul_server = i < first,
         .swarm_manager = i < first,
         .left_out = left_out(situation.record, nodes[i].name)});
  }
  return all;
}

/// Another one since a recovery that left a node out (plan_recover.h); within what Galera takes.
std::string group_name(const Situation& situation) {
  const std::string& own = situation.config.galera.cluster_name;
  const std::string& name = own.empty() ? situation.config.cluster : own;
  const auto epoch = situation.record.find(fact::kGroupEpoch);
  if (!epoch) return name;
  const std::string end = "." + std::to_string(*epoch);
  return name.substr(0, kGroupNameMax - end.size()) + end;
}

/// What is a node's own of what the YAML and the ground say.
void make_own(const Situation& situation, const NodeState& node, NodeSpec& spec) {
  const auto& nodes = situation.config.nodes;
  const auto own = std::find_if(nodes.begin(), nodes.end(),
                                [&](const NodeConfig& one) { return one.name == node.name; });
  if (own != nodes.end() && !own->disk.empty()) spec.disk.device = own->disk;
  spec.disk.given = given_disk(situation.record, node.name);
  spec.node = node.name;
  spec.engine.certificate = situation.record.get(fact::kCertificate.of(node.name));
}

/// Returns the swarm's manager or worker join token, or an empty one if no manager has reported it.
Secret join_token(const Fleet& fleet, bool manager) {
  for (const NodeState& node : fleet.nodes) {
    const RoomSeen* room = node.room(protocol::reconciler::kSwarm);
    if (room == nullptr) continue;
    const Secret& token = manager ? room->report.secrets.manager : room->report.secrets.worker;
    if (!token.empty()) return token;
  }
  return {};
}

protocol::SwarmSpec swarm_goal(const Situation& situation, const NodeSpec& spec) {
  const Record& record = situation.record;
  const Intent* made = record.intent(SwarmInitIntent{round_of(record)});
  protocol::SwarmSpec swarm;
  if (made == nullptr) return swarm;
  if (made->state == IntentState::Open) {
    if (made->node == spec.node) swarm.act = SwarmAct::Init;
    return swarm;
  }
  swarm.act = SwarmAct::Join;
  swarm.cluster = record.get(fact::kSwarmId);
  const NodeState* self = situation.fleet.find(spec.node);
  if (self != nullptr && self->swarm_findings().cluster_id == swarm.cluster) return swarm;
  const bool manager = std::ranges::any_of(spec.peers, [&](const protocol::Peer& peer) {
    return peer.node == spec.node && peer.swarm_manager;
  });
  // Into a swarm that stands nobody comes with a vote: were the machine lost again before the entry
  // of the one that it replaces is struck off, half of them would be dead.  The managers give it.
  const bool votes = manager && !opened(record, fact::kBootstrapGate);
  swarm.join_token = join_token(situation.fleet, votes);
  for (const protocol::Peer& peer : spec.peers) {
    const NodeState* other = situation.fleet.find(peer.node);
    const bool in_swarm = other != nullptr && other->name != spec.node &&
                          other->swarm_findings().cluster_id == swarm.cluster;
    if (peer.swarm_manager && in_swarm) swarm.managers.push_back(peer.private_address + ":2377");
  }
  return swarm;
}

void galera_goal(const Situation& situation, const NodeState& node, Stage until, NodeSpec& spec) {
  const Record& record = situation.record;
  protocol::GaleraSpec& galera = spec.galera;
  galera.epoch = record.get(fact::kEpoch);
  galera.state_uuid = record.get(fact::kStateUuid);
  galera.highest_seqno = record.get(fact::kHighestSeqno);
  galera.lowered_in = record.get(fact::kSeqnoLoweredEpoch);
  galera.recover_round = galera.epoch;
  galera.run = until == Stage::Serving;
  galera.anew = joins_anew(record, node.name);
  const Intent* intent = seed_intent(record, galera.epoch);
  if (intent == nullptr) return;
  const auto& from = intent->as<BootstrapIntent>().from;
  if (intent->state == IntentState::Open && intent->node == node.name) {
    galera.seeder = node.name;
    galera.seed = from ? SeedKind::From : SeedKind::Empty;
    galera.seed_position = from;
    galera.fresh = !from;
  } else if (intent->state == IntentState::Done && !from) {
    galera.fresh =
        !is_member(record, node.name) && node.position_findings().data == DataState::Empty;
  }
}

}  // namespace

NodeSpec common_goal(const Situation& situation, const Means& means) {
  const Config& config = situation.config;
  const std::string& registry = means.ground.registry;
  NodeSpec spec{.cluster = situation.record.get(fact::kClusterId),
                .cluster_name = config.cluster,
                .peers = peers(situation),
                .private_subnet = means.ground.private_subnet.empty() ? config.private_subnet
                                                                      : means.ground.private_subnet,
                .disk = config.disk,
                .resolv = config.resolv,
                .engine = config.engine,
                .consul = config.consul,
                .galera = config.galera,
                .report_drift = config.report_drift};
  spec.consul.image = image_name(registry, config.consul.image);
  spec.consul.bootstrap_expect = static_cast<std::uint32_t>(servers(config.nodes.size()));
  spec.consul.gossip_key = means.gossip_key;
  spec.galera.image = image_name(registry, config.galera.image);
  spec.galera.cluster_name = group_name(situation);
  spec.galera.root_password = means.root_password;
  spec.network.subnet = config.overlay_subnet;
  spec.network.probe_image = image_name(registry, config.probe_image);

  spec.engine.images = {spec.consul.image, spec.galera.image, spec.network.probe_image};
  if (!registry.empty()) spec.engine.insecure_registries.push_back(registry);
  spec.engine.ca_certificate = means.ca_certificate;
  return spec;
}

std::string image_name(const std::string& registry, const std::string& image) {
  if (registry.empty() || image.empty()) return image;
  const std::string first = image.substr(0, image.find('/'));
  const bool names_registry = first != image && (first.find('.') != std::string::npos ||
                                                 first.find(':') != std::string::npos);
  return names_registry ? image : registry + "/" + image;
}

namespace {

Climb climb_by_gates(const Situation& situation, const NodeState& node) {
  if (Gate gate = gate_quorate(situation); !gate.open) return {Stage::Prepared, std::move(gate)};
  if (Gate gate = gate_swarm(situation, node); !gate.open) return {Stage::Quorate, std::move(gate)};
  if (Gate gate = gate_network(situation, node); !gate.open)
    return {Stage::Swarmed, std::move(gate)};
  if (Gate gate = gate_join(situation, node); !gate.open)
    return {Stage::Networked, std::move(gate)};
  return {Stage::Serving, Gate::go()};
}

}  // namespace

Climb climb(const Situation& situation, const NodeState& node) {
  Climb way = climb_by_gates(situation, node);
  const Stage most = asked_stage(situation);
  if (way.until <= most) return way;
  return {most, Gate::wait(Reason::TargetStageReached, "goes no further than " +
                                                           std::string(protocol::to_string(most)) +
                                                           ", as asked")};
}

Stage asked_stage(const Situation& situation) {
  return opened(situation.record, fact::kBootstrapGate) ? Stage::Serving : situation.request.until;
}

NodeSpec goal(const Situation& situation, const NodeSpec& common, const NodeState& node) {
  NodeSpec spec = common;
  make_own(situation, node, spec);
  const Climb way = climb(situation, node);
  spec.until = way.until;
  spec.waits_for = way.held.words;
  spec.wait_reason = way.held.reason;
  spec.swarm = swarm_goal(situation, spec);
  spec.swarm.regain = regain_goal(situation.record, node.name, protocol::RaftGroup::Swarm);
  spec.consul.regain = regain_goal(situation.record, node.name, protocol::RaftGroup::Consul);
  const Intent* network = situation.record.intent(NetworkCreateIntent{round_of(situation.record)});
  spec.network.create =
      network != nullptr && network->state == IntentState::Open && network->node == node.name;
  galera_goal(situation, node, way.until, spec);
  spec.paused = paused(situation.record, node.name);
  if (fenced(situation, node)) {
    spec.until = Stage::Serving;
    spec.galera.run = false;
    spec.galera.stopped = true;
    spec.waits_for = "waits for every member to stop: then it is found where each stands";
    spec.wait_reason = Reason::StoppingForRecovery;
  }
  return spec;
}

NodeSpec down_goal(const Situation& situation, const NodeSpec& common, const NodeState& node,
                   Tick began) {
  NodeSpec spec = common;
  make_own(situation, node, spec);
  const StopOrder order = order_of_stop(situation, began);
  spec.swarm = swarm_goal(situation, spec);
  galera_goal(situation, node, Stage::Serving, spec);
  spec.galera.seed = SeedKind::None;
  spec.galera.seeder = {};
  spec.galera.fresh = false;
  const bool runs = node.health && node.health->galera.container_running;
  const bool its_turn = order.stops != nullptr && order.stops->name == node.name;
  const bool told = node.sent && node.sent->galera.stopped;
  spec.galera.stopped = order.step == StopStep::Layers || its_turn || told || !runs;
  spec.galera.run = !spec.galera.stopped;
  spec.down = order.step == StopStep::Layers || (node.sent && node.sent->down);
  // A node without a member rests while the others' stop: nothing is mended that will go.
  spec.until = spec.down || runs || told ? Stage::Serving : Stage::Enrolled;
  spec.purge = situation.record.get(fact::kDownPurges);
  spec.wipe_data = situation.record.get(fact::kDownWipesData);
  spec.waits_for = order.words;
  spec.wait_reason = order.reason;
  return spec;
}

bool same_goal(const NodeSpec& sent, NodeSpec wanted) {
  wanted.waits_for = sent.waits_for;
  wanted.wait_reason = sent.wait_reason;
  // Rises with every row that is written; it goes out with the next goal that differs in more.
  wanted.galera.highest_seqno = sent.galera.highest_seqno;
  // Whom to ask matters only together with a token.
  wanted.swarm.managers = sent.swarm.managers;
  if (wanted.swarm.join_token.empty()) wanted.swarm.join_token = sent.swarm.join_token;
  return sent == wanted;
}

}  // namespace skep::coordinator
