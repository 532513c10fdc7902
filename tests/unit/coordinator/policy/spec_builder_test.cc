#include "coordinator/policy/spec/spec_builder.h"

#include <gmock/gmock.h>

#include "common/reasons/agent.h"
#include "common/reasons/docker.h"
#include "common/reasons/galera.h"
#include "common/reasons/policy.h"
#include "common/reasons/storage.h"
#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/operations/engine.h"
#include "coordinator/policy/bringup/gate_join.h"
#include "coordinator/policy/bringup/gate_network.h"
#include "coordinator/policy/bringup/plan_bootstrap.h"
#include "coordinator/policy/bringup/plan_disk.h"
#include "coordinator/policy/explain/why.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/maintenance/server_roles.h"
#include "coordinator/policy/plan.h"
#include "coordinator/policy/recovery/lost_state.h"
#include "coordinator/policy/spec/server_settings.h"
#include "coordinator/policy/swarm/swarm.h"
#include "tests/fakes/coordinator/bring_up.h"

namespace skep::coordinator {
namespace spec_builder_test {

class PolicyTest : public testing::Test {
 protected:
  PolicyTest() {
    state.apply(Put{{{fact::kClusterId, ClusterId("00112233aabbccdd")},
                     {fact::kPrivateAddress.of(NodeId("sw1")), "10.77.0.11"},
                     {fact::kPrivateAddress.of(NodeId("sw2")), "10.77.0.12"}}});
    state.apply(set_cluster_settings(state, desired_settings(input())));
  }
  PolicyInput input() const { return {config, request, state, fleet, {}}; }
  protocol::NodeSpec spec_for(const NodeState& target) const {
    return build_spec(input(), build_common_spec(input(), environment), target);
  }
  Gate swarm_gate(const NodeState& target) const {
    return swarm_policy(input()).gate(input(), target);
  }

  /// Records a swarm that every manager has since left.
  void dissolve_swarm() {
    state.apply(Begin{{.node = node(1), .params = SwarmInitIntent{1}}});
    state.apply(End{node(1), SwarmInitIntent{1}, IntentState::Done});
    for (NodeState& target : fleet.nodes) {
      target.phase = Phase::Online;
      target.reconcilers["swarm"].report.findings.swarm.inactive = true;
    }
  }

  Config config = three_nodes();
  Request request = UpRequest{};
  ClusterState state;
  Fleet fleet = make_fleet(config, Tick{});
  SpecEnvironment environment;
};

TEST_F(PolicyTest, ListsOnlyPeersThatHaveAnAddress) {
  const auto spec = spec_for(fleet.nodes[0]);

  ASSERT_EQ(spec.peers.size(), 2U);
  EXPECT_EQ(spec.self().overlay_address, "10.78.0.11");
  EXPECT_EQ(spec.peers[1].overlay_address, "10.78.0.12");
  EXPECT_EQ(spec.target_stage, protocol::Stage::Prepared);
}

TEST_F(PolicyTest, AllowsRsyncOnlyUntilTheClusterHasFormed) {
  state.apply(Put{{{fact::kEpoch, Epoch{1}}}});
  state.apply(Begin{{.node = node(1), .params = BootstrapIntent{1}}});
  state.apply(End{node(1), BootstrapIntent{1}, IntentState::Done});
  NodeState& joiner = fleet.nodes[1];
  joiner.reconcilers["position"].report.findings.position.data = protocol::DataState::Empty;
  EXPECT_TRUE(spec_for(joiner).galera.fresh);
  state.apply(Put{{{fact::kFormedEpoch, Epoch{1}}}});
  EXPECT_FALSE(spec_for(joiner).galera.fresh);
}

TEST_F(PolicyTest, FailureBehindAClosedGateDoesNotMakeANodeStuck) {
  NodeState& target = fleet.nodes[0];
  target.spec.first_generation = 1;
  target.spec.sent = {.target_stage = protocol::Stage::Serving};
  update_node(target,
              protocol::Report{.generation = 1,
                               .reconciler = ReconcilerName("galera"),
                               .stage = protocol::Stage::Serving,
                               .state = protocol::ReconcilerState::Failed},
              Tick{});
  const Tick later = Tick{} + 2 * kSlowFailureTimeout;
  EXPECT_TRUE(stuck_error(target, later));
  target.spec.sent->target_stage = protocol::Stage::Networked;
  EXPECT_FALSE(stuck_error(target, later));
}

TEST_F(PolicyTest, ListsOnlyTheArchivesThatTheNodeNeeds) {
  config.image_sources.archives = {{"skep/mariadb:10.11", "a"}, {"skep/mariadb:11.8", "b"}};

  const auto spec = spec_for(fleet.nodes[0]);

  EXPECT_EQ(spec.engine.images.size(), 4U);
  EXPECT_EQ(spec.image_sources.archives, std::vector{config.image_sources.archives[0]});
}

TEST_F(PolicyTest, SendsOnlyTheLoginsOfRegistriesInUse) {
  config.consul.image = "skep/consul:1.8.7";
  config.probe_image = "r.example/probe:1";
  config.image_sources.logins = {{"r.example", Secret("a")}, {"docker.io", Secret("b")}};

  const auto logins = spec_for(fleet.nodes[0]).image_sources.logins;

  ASSERT_EQ(logins.size(), 1U);
  EXPECT_EQ(logins[0].registry, "r.example");
}

TEST_F(PolicyTest, StartsANewIncarnationIfTheSwarmIsGone) {
  state.apply(Put{{{fact::kSwarmId, "s"}}});
  dissolve_swarm();
  NodeState& last = fleet.nodes[2];
  last.reconcilers["swarm"].report.findings = {};
  EXPECT_FALSE(is_swarm_gone(input()));

  last.reconcilers["swarm"].report.findings.swarm.inactive = true;
  last.health = protocol::Health{};
  last.health->galera.container_running = true;
  EXPECT_FALSE(is_swarm_gone(input()));

  last.health.reset();
  const auto decision = next_decision(input());
  ASSERT_TRUE(decision);
  EXPECT_EQ(decision->event, EventKind::IncarnationStarted);
  EXPECT_FALSE(decision->entries.empty());
  for (const Entry& entry : decision->entries) state.apply(entry);
  EXPECT_FALSE(is_swarm_gone(input()));
  EXPECT_FALSE(is_gate_open(state, fact::kQuorateGate)) << "Consul has not been verified";
}

TEST_F(PolicyTest, ClassicSwarmIsGoneOnlyIfAllServersLackTheNetwork) {
  config.swarm = protocol::SwarmKind::Classic;
  dissolve_swarm();
  state.apply(Begin{{.node = node(1), .params = NetworkCreateIntent{1}}});
  state.apply(End{node(1), NetworkCreateIntent{1}, IntentState::Done});
  for (NodeState& target : fleet.nodes) {
    EXPECT_FALSE(is_swarm_gone(input()));
    target.reconcilers["network"].report.findings.network.absent = true;
  }
  EXPECT_TRUE(is_swarm_gone(input()));
}

TEST_F(PolicyTest, SpecsFollowTheRecordedSwarmKind) {
  EXPECT_TRUE(check_swarm_kind_unchanged(config, state.facts));
  state.apply(Put{{{fact::kSwarmKind, protocol::SwarmKind::Classic}}});
  EXPECT_EQ(spec_for(fleet.nodes[0]).swarm.kind, protocol::SwarmKind::Classic);
  const auto unchanged = check_swarm_kind_unchanged(config, state.facts);
  ASSERT_FALSE(unchanged);
  EXPECT_THAT(unchanged.error().explanation.fix[0], testing::StartsWith("skep rebuild"));
}

TEST_F(PolicyTest, KeepsTheQuorateGateOpenIfOnlyTheSwarmIsGone) {
  dissolve_swarm();
  NodeState& quorate = fleet.nodes[1];
  quorate.hello = protocol::Hello{};
  quorate.spec.first_generation = 1;
  quorate.reconcilers["position"].report.stage = protocol::Stage::Prepared;
  quorate.reconcilers["consul"].report.stage = protocol::Stage::Quorate;
  quorate.reconcilers["swarm"].report.stage = protocol::Stage::Swarmed;
  quorate.reconcilers["position"].ready_generation =
      quorate.reconcilers["consul"].ready_generation = 1;

  const auto decision = next_decision(input());
  ASSERT_TRUE(decision);
  for (const Entry& entry : decision->entries) state.apply(entry);
  EXPECT_TRUE(is_gate_open(state, fact::kQuorateGate));
}

// sw9 is not in the roster, and is removed while its intents are open.
TEST_F(PolicyTest, AnotherNodeTakesOverTheIntentsOfARemovedOne) {
  NodeState& other = fleet.nodes[1];
  other.phase = Phase::Online;
  other.hello = protocol::Hello{};
  other.spec.first_generation = 1;
  const auto mark_ready = [&](const char* reconciler, protocol::Stage stage) {
    other.reconcilers[reconciler].report.stage = stage;
    other.reconcilers[reconciler].ready_generation = 1;
  };
  mark_ready("position", protocol::Stage::Prepared);
  mark_ready("consul", protocol::Stage::Quorate);
  const auto apply_next = [&]() -> std::optional<EventKind> {
    const auto decision = next_decision(input());
    if (!decision) return std::nullopt;
    for (const Entry& entry : decision->entries) state.apply(entry);
    return decision->event;
  };

  state.apply(Put{{{fact::kNotAdopted.of(NodeId("sw9")), true}}});
  state.apply(Begin{{.node = node(9), .params = SwarmInitIntent{1}}});
  EXPECT_EQ(apply_next(), EventKind::EpochRaised);
  EXPECT_EQ(apply_next(), std::nullopt) << "sw9 may still return";
  state.apply(Put{{{fact::kNotAdopted.of(NodeId("sw9")), kUnset}}});
  EXPECT_EQ(apply_next(), EventKind::SwarmInitStarted);
  EXPECT_EQ(state.open(IntentKind::SwarmInit, node(9)), nullptr);
  EXPECT_TRUE(swarm_gate(other).open);

  state.apply(End{node(2), SwarmInitIntent{1}, IntentState::Done});
  state.apply(Begin{{.node = node(9), .params = NetworkCreateIntent{1}}});
  mark_ready("swarm", protocol::Stage::Swarmed);
  EXPECT_EQ(apply_next(), EventKind::NetworkCreateStarted);
  EXPECT_NE(state.open(IntentKind::NetworkCreate, node(2)), nullptr);

  state.apply(Begin{{.node = node(9), .params = BootstrapIntent{.epoch = 1}}});
  EXPECT_EQ(apply_next(), EventKind::BootstrapFailed);
  EXPECT_EQ(apply_next(), EventKind::EpochRaised);
}

// A misspelled node name had briefly made sw4 a manager.
TEST_F(PolicyTest, ReassignsNetworkCreationIfTheCreatorWasDemoted) {
  config.nodes.push_back({.name = node(4)});
  fleet = make_fleet(config, Tick{});
  NodeState& manager = fleet.nodes[1];
  manager.phase = Phase::Online;
  manager.hello = protocol::Hello{};
  manager.spec.first_generation = 1;
  for (const auto& [reconciler, stage] : {std::pair("position", protocol::Stage::Prepared),
                                          std::pair("consul", protocol::Stage::Quorate),
                                          std::pair("swarm", protocol::Stage::Swarmed)}) {
    manager.reconcilers[reconciler].report.stage = stage;
    manager.reconcilers[reconciler].ready_generation = 1;
  }
  state.apply(Put{{{fact::kEpoch, 1U}}});
  state.apply(Begin{{.node = node(2), .params = SwarmInitIntent{1}}});
  state.apply(End{node(2), SwarmInitIntent{1}, IntentState::Done});
  state.apply(Begin{{.node = node(4), .params = NetworkCreateIntent{1}}});

  const auto decision = next_decision(input());

  ASSERT_TRUE(decision);
  EXPECT_EQ(decision->event, EventKind::NetworkCreateStarted);
  EXPECT_EQ(decision->node, node(2));
}

TEST_F(PolicyTest, GatesRefuseToWaitForAnUnlistedNode) {
  const std::string advice = "sw9 is no longer in skep.yaml. Add it back and run `skep up`";
  const NodeState& waiting = fleet.nodes[0];
  state.apply(Put{{{fact::kNotAdopted.of(NodeId("sw9")), true}}});
  state.apply(Begin{{.node = node(9), .params = SwarmInitIntent{1}}});
  state.apply(Begin{{.node = node(9), .params = NetworkCreateIntent{1}}});
  state.apply(Put{{{fact::kEpoch, 1U}}});
  state.apply(Begin{{.node = node(9), .params = BootstrapIntent{.epoch = 1}}});

  EXPECT_THAT(swarm_gate(waiting).message, testing::EndsWith(advice));
  EXPECT_THAT(gate_network(input(), waiting).message, testing::EndsWith(advice));
  EXPECT_THAT(gate_join(input(), waiting).message, testing::EndsWith(advice));
  EXPECT_TRUE(swarm_gate(waiting).refused) << "the wait would never end";
  EXPECT_TRUE(gate_network(input(), waiting).refused);
  EXPECT_TRUE(gate_join(input(), waiting).refused);
  config.capabilities.manages_machines = false;
  EXPECT_THAT(swarm_gate(waiting).message, testing::HasSubstr("`skep replace sw9`"));
  state.apply(Put{{{fact::kNotAdopted.of(NodeId("sw9")), kUnset}}});
  EXPECT_FALSE(swarm_gate(waiting).refused) << "another node takes over";
}

// The attempt on sw9 may have succeeded unobserved, although the other nodes are empty.
TEST_F(PolicyTest, WhySuggestsRestartingHungDockerOnlyIfSafe) {
  const std::string restart = "skep ssh sw1 -- systemctl restart docker";
  NodeState& target = fleet.nodes[0];
  target.phase = Phase::Online;
  target.health = protocol::Health{};
  target.health->engine_responsive = false;
  NodeView new_node;
  explain(input(), target, new_node);
  EXPECT_THAT(new_node.why.explanation.fix, testing::Not(testing::Contains(restart)))
      << "Docker has never worked here";
  state.apply(Put{{{fact::kMember.of(NodeId("sw1")), 1U}}});
  NodeView member;
  explain(input(), target, member);
  EXPECT_THAT(member.why.explanation.fix, testing::Contains(restart));

  state.apply(Put{{{fact::kStateUuid, "u"}}});
  protocol::GaleraSample& sample = target.health->galera;
  sample.container_running = sample.answered = sample.ready = true;
  sample.state = "Synced";
  sample.cluster_status = "Primary";
  sample.state_uuid = "u";
  NodeView serving;
  explain(input(), target, serving);
  EXPECT_THAT(serving.why.explanation.fix, testing::Not(testing::Contains(restart)))
      << "the member is serving";
}

TEST_F(PolicyTest, WhyShowsTheConsoleOfABootingMachine) {
  NodeState& target = fleet.nodes[0];
  target.phase = Phase::Booting;
  target.machine =
      Machine{.node = node(1), .kind = "vm", .running = true, .console = "(initramfs)"};
  NodeView view;
  explain(input(), target, view);
  EXPECT_THAT(view.why.explanation.evidence, testing::Contains("console: (initramfs)"));
  EXPECT_THAT(view.why.explanation.fix,
              testing::Contains("skep local console sw1  # show the boot messages"));
}

TEST_F(PolicyTest, WhyExplainsAFailureDuringItsRetry) {
  NodeState& target = fleet.nodes[0];
  protocol::Report report{
      .reconciler = ReconcilerName("mount"),
      .stage = protocol::Stage::Prepared,
      .state = protocol::ReconcilerState::Failed,
      .message = "cannot mount the volume",
      .reason = Reason::MountFailed,
      .explanation = {.evidence = {"bad superblock"}, .fix = {"skep replace sw1"}}};
  update_node(target, report, Tick{});
  report.state = protocol::ReconcilerState::Working;
  report.message = "checking";
  report.reason = Reason::None;
  report.explanation = {};
  target.phase = Phase::Online;
  update_node(target, report, Tick{});
  NodeView view;
  explain(input(), target, view);
  EXPECT_THAT(view.why.explanation.evidence, testing::ElementsAre("bad superblock"));
  EXPECT_EQ(view.why.summary, "cannot mount the volume");
  EXPECT_THAT(view.why.explanation.fix, testing::ElementsAre("skep replace sw1"));
  EXPECT_EQ(view.why.reason, Reason::MountFailed);
}

TEST_F(PolicyTest, WorkersGetTheWorkerToken) {
  config.nodes.push_back({.name = node(4)});
  fleet = make_fleet(config, Tick{});
  state.apply(
      Put{{{fact::kPrivateAddress.of(NodeId("sw4")), "10.77.0.14"}, {fact::kSwarmId, "s"}}});
  state.apply(Begin{{.node = node(1), .params = SwarmInitIntent{1}}});
  state.apply(End{node(1), SwarmInitIntent{1}, IntentState::Done});
  fleet.nodes[0].reconcilers["swarm"].report.join_tokens = {.manager = Secret("m"),
                                                            .worker = Secret("w")};
  EXPECT_EQ(spec_for(fleet.nodes[1]).swarm.join_token.reveal(), "m");
  EXPECT_EQ(spec_for(fleet.nodes[3]).swarm.join_token.reveal(), "w");
}

TEST_F(PolicyTest, DiskGrantStaysInTheSpecUntilClaimed) {
  state.apply(Put{{{fact::kAgentKey.of(NodeId("sw1")), "k"}}});
  state.apply(Begin{{.node = node(1), .params = DiskGrantIntent{"SK-0007"}}});
  EXPECT_EQ(spec_for(fleet.nodes[0]).disk.approved_disk, "SK-0007");
  EXPECT_FALSE(spec_for(fleet.nodes[1]).disk.approved_disk);
  EXPECT_FALSE(end_disk_grant(input()));

  NodeState& grantee = fleet.nodes[0];
  grantee.spec.first_generation = 1;
  ReconcilerStatus& reconciler = grantee.reconcilers["partition"];
  reconciler.ready_generation = 1;
  reconciler.report.findings.partition.serial = "SK-0007";
  const auto ended = end_disk_grant(input());
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->event, EventKind::DiskClaimed);
  for (const Entry& entry : ended->entries) state.apply(entry);
  // The grant must not allow erasing the disk a second time.
  EXPECT_FALSE(spec_for(fleet.nodes[0]).disk.approved_disk);
  EXPECT_EQ(state.intents.back().state, IntentState::Done);
}

TEST_F(PolicyTest, DiskGrantFailsIfAnotherDiskIsClaimed) {
  state.apply(Put{{{fact::kAgentKey.of(NodeId("sw1")), "k"}}});
  state.apply(Begin{{.node = node(1), .params = DiskGrantIntent{"SK-0007"}}});
  NodeState& grantee = fleet.nodes[0];
  grantee.spec.first_generation = 1;
  ReconcilerStatus& reconciler = grantee.reconcilers["partition"];
  reconciler.ready_generation = 1;
  reconciler.report.findings.partition.serial = "SK-0001";

  const auto ended = end_disk_grant(input());

  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->event, EventKind::DiskNotClaimed);
  EXPECT_EQ(std::get<End>(ended->entries[0]).state, IntentState::Failed);
}

TEST_F(PolicyTest, DiskGrantDoesNotApplyToAReplacementMachine) {
  state.apply(Put{{{fact::kAgentKey.of(NodeId("sw1")), "k"}}});
  state.apply(Begin{{.node = node(1), .params = DiskGrantIntent{"SK-0007"}}});
  state.apply(Put{{{fact::kAgentKey.of(NodeId("sw1")), kUnset}}});

  const auto ended = end_disk_grant(input());

  ASSERT_TRUE(ended);
  for (const Entry& entry : ended->entries) state.apply(entry);
  EXPECT_FALSE(spec_for(fleet.nodes[0]).disk.approved_disk);
}

TEST_F(PolicyTest, DiskGrantBeforeEnrollmentIsBoundToItsMachine) {
  state.apply(Put{{{fact::kAgentKey.of(node(1)), kUnset}}});
  state.apply(Begin{{.node = node(1), .params = DiskGrantIntent{"SK-0007", "10.0.8.11:22"}}});
  fleet.nodes[0].machine = Machine{.id = "10.0.8.11:22"};
  EXPECT_FALSE(end_disk_grant(input()));
  fleet.nodes[0].machine->id = "10.0.8.99:22";
  EXPECT_TRUE(end_disk_grant(input()));
}

TEST_F(PolicyTest, UuidMismatchIncludesTheFix) {
  state.apply(Put{{{fact::kStateUuid, "p"}}});
  fleet.nodes[1].phase = Phase::Online;
  fleet.nodes[1].health = protocol::Health{
      .galera = {
          .answered = true, .state = "Synced", .cluster_status = "Primary", .state_uuid = "u"}};
  EXPECT_THAT(check_history(input()).value().message,
              testing::HasSubstr("save what you need from sw2"));
}

TEST_F(PolicyTest, RefusesAPrimaryThatTheLedgerNeverBootstrapped) {
  NodeState& server = fleet.nodes[1];
  server.phase = Phase::Online;
  server.health = protocol::Health{
      .galera = {
          .answered = true, .state = "Synced", .cluster_status = "Primary", .state_uuid = "u"}};
  EXPECT_THAT(check_history(input()).value().message,
              testing::HasSubstr("sw2 is Primary with state UUID u, which the ledger"));

  // Our own bootstrap node is Synced before its UUID is pinned.
  state.apply(Begin{{.node = node(2), .params = BootstrapIntent{.epoch = 1}}});
  EXPECT_FALSE(check_history(input()));
}

TEST_F(PolicyTest, WaitMessageAndSeqnoNeedNoNewGeneration) {
  const auto spec = spec_for(fleet.nodes[0]);
  auto message = spec;
  message.wait_message = "something else";
  message.wait_reason = Reason::AwaitingDonor;
  message.galera.highest_seqno = 99;
  auto further = spec;
  further.target_stage = protocol::Stage::Quorate;

  EXPECT_TRUE(is_equivalent_spec(spec, message));
  EXPECT_FALSE(is_equivalent_spec(spec, further));
}

TEST_F(PolicyTest, OnlyTheChosenNodeGetsABootstrapSpec) {
  state.apply(Put{{{fact::kEpoch, 3U}, {fact::kQuorateGate, 1U}, {fact::kSwarmId, "s"}}});
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    state.apply(Begin{{.node = node(1), .params = params}});
    state.apply(End{node(1), params});
  }
  state.apply(Begin{{.node = node(2), .params = BootstrapIntent{.epoch = 3}}});

  const auto other = spec_for(fleet.nodes[0]);
  const auto bootstrap_node = spec_for(fleet.nodes[1]);

  EXPECT_EQ(other.galera.bootstrap_mode, protocol::BootstrapMode::None);
  EXPECT_FALSE(other.galera.run);
  EXPECT_EQ(other.galera.epoch, 3U);
  EXPECT_EQ(bootstrap_node.galera.bootstrap_mode, protocol::BootstrapMode::Empty);
  EXPECT_EQ(bootstrap_node.galera.bootstrap_node, node(2));
  EXPECT_TRUE(bootstrap_node.galera.run);
}

TEST_F(PolicyTest, AllowedJoinerStartsWithoutADonor) {
  state.apply(Put{{{fact::kStateUuid, "u"},
                   {fact::kQuorateGate, 1U},
                   {fact::kBootstrapGate, 1U},
                   {fact::kSwarmId, "s"},
                   {fact::kJoinAllowed.of(NodeId("sw2")), 1U}}});
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    state.apply(Begin{{.node = node(1), .params = params}});
    state.apply(End{node(1), params});
  }

  const auto joiner = spec_for(fleet.nodes[1]);
  const auto other = spec_for(fleet.nodes[2]);

  EXPECT_EQ(joiner.target_stage, protocol::Stage::Serving);
  EXPECT_TRUE(joiner.galera.run);
  EXPECT_EQ(other.target_stage, protocol::Stage::Networked);
  EXPECT_EQ(other.wait_message, "waiting for a Synced member to act as donor");
  EXPECT_EQ(other.wait_reason, Reason::AwaitingDonor);
}

TEST_F(PolicyTest, JoinerWithoutAUuidIsNotAMismatch) {
  state.apply(Put{{{fact::kStateUuid, "u"}}});
  fleet.nodes[2].phase = Phase::Online;
  fleet.nodes[2].health = protocol::Health{
      .galera = {.answered = true, .state = "Joining", .cluster_status = "Primary"}};
  EXPECT_FALSE(check_history(input()));

  fleet.nodes[2].health->galera.state_uuid = "v";
  EXPECT_THAT(check_history(input()).value().message,
              testing::HasSubstr("sw3 is Primary with state UUID v"));
}

TEST_F(PolicyTest, WhyCountsADonorAsServing) {
  state.apply(Put{{{fact::kStateUuid, "u"}}});
  fleet.nodes[0].phase = Phase::Online;
  fleet.nodes[0].health = protocol::Health{.galera = {.container_running = true,
                                                      .answered = true,
                                                      .state = "Donor/Desynced",
                                                      .cluster_status = "Primary",
                                                      .state_uuid = "u",
                                                      .ready = true}};
  NodeView joiner{.name = node(2), .stage = protocol::Stage::Networked};

  explain(input(), fleet.nodes[1], joiner);

  EXPECT_EQ(joiner.why.impact, "sw1 is serving. One more failure would stop the cluster.");
}

TEST_F(PolicyTest, WhyReportsTheGateInsteadOfTheReconcilerBehindIt) {
  fleet.nodes[1].phase = Phase::Online;
  fleet.nodes[1].reconcilers["galera"].report = {.reconciler = ReconcilerName("galera"),
                                                 .state = protocol::ReconcilerState::Waiting};
  NodeView gated{.name = node(2), .stage = protocol::Stage::Networked};
  gated.activity = "the disk is too small";
  gated.gate = Reason::DiskTooSmall;

  explain(input(), fleet.nodes[1], gated);

  EXPECT_EQ(gated.why.summary, "the disk is too small");
  EXPECT_EQ(gated.why.reason, Reason::DiskTooSmall);
}

TEST_F(PolicyTest, SingleSyncedMemberAllowsOnlyOneJoiner) {
  state.apply(Put{{{fact::kStateUuid, "u"}, {fact::kJoinAllowed.of(NodeId("sw2")), 1U}}});
  const auto set_sample = [this](std::size_t index, protocol::GaleraSample sample) {
    fleet.nodes[index].phase = Phase::Online;
    fleet.nodes[index].health = protocol::Health{.galera = std::move(sample)};
  };
  const protocol::GaleraSample synced{.container_running = true,
                                      .answered = true,
                                      .state = "Synced",
                                      .cluster_status = "Primary",
                                      .state_uuid = "u"};
  set_sample(0, synced);
  EXPECT_TRUE(would_joiners_outvote(input()));

  // A stopped joiner still counts, because its agent will restart it.
  set_sample(1, {});
  EXPECT_TRUE(would_joiners_outvote(input()));
  state.apply(Put{{{fact::kBootstrapGate, 1U}}});
  fleet.nodes[0].health->galera.last_committed = 1;
  EXPECT_THAT(gate_join(input(), fleet.nodes[2]).message,
              testing::HasSubstr("sw2 to finish joining"));
  state.apply(Put{{{fact::kMember.of(NodeId("sw2")), 1U}}});
  set_sample(1, synced);
  EXPECT_FALSE(would_joiners_outvote(input()));
}

TEST_F(PolicyTest, MemberThatIsCatchingUpCountsAsAJoiner) {
  state.apply(Put{{{fact::kStateUuid, "u"},
                   {fact::kMember.of(NodeId("sw1")), 1U},
                   {fact::kMember.of(NodeId("sw2")), 1U}}});
  const auto set_sample = [this](std::size_t index, protocol::GaleraSample sample) {
    fleet.nodes[index].phase = Phase::Online;
    fleet.nodes[index].health = protocol::Health{.galera = std::move(sample)};
  };
  const protocol::GaleraSample synced{.container_running = true,
                                      .answered = true,
                                      .state = "Synced",
                                      .cluster_status = "Primary",
                                      .state_uuid = "u"};
  set_sample(0, synced);
  set_sample(1, synced);
  EXPECT_FALSE(would_joiners_outvote(input()));

  set_sample(1, {.container_running = true});
  EXPECT_TRUE(would_joiners_outvote(input()));
}

TEST_F(PolicyTest, StatelessMemberWaitsForOtherTransfersOnlyIfAPrimaryExists) {
  state.apply(Put{{{fact::kStateUuid, "u"},
                   {fact::kQuorateGate, 1U},
                   {fact::kBootstrapGate, 1U},
                   {fact::kSwarmId, "s"},
                   {fact::kMember.of(NodeId("sw1")), 1U},
                   {fact::kMember.of(NodeId("sw2")), 1U},
                   {fact::kMember.of(NodeId("sw3")), 1U}}});
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    state.apply(Begin{{.node = node(1), .params = params}});
    state.apply(End{node(1), params});
  }
  const auto set_sample = [this](std::size_t index, protocol::GaleraSample sample) {
    fleet.nodes[index].phase = Phase::Online;
    fleet.nodes[index].health = protocol::Health{.galera = std::move(sample)};
  };
  set_sample(0, {.container_running = true,
                 .answered = true,
                 .state = "Synced",
                 .cluster_status = "Primary",
                 .state_uuid = "u",
                 .last_committed = 9});
  set_sample(1, {.container_running = true});
  set_sample(2, {});
  fleet.nodes[2].reconcilers["galera"].report.findings.galera.stateless = true;
  EXPECT_FALSE(spec_for(fleet.nodes[2]).galera.run);
  EXPECT_TRUE(spec_for(fleet.nodes[1]).galera.run);

  set_sample(0, {.container_running = true});
  EXPECT_TRUE(spec_for(fleet.nodes[2]).galera.run);
}

TEST_F(PolicyTest, ServerCountIsOddAndAtMostFive) {
  EXPECT_EQ(server_count(1, 5), 1U);
  EXPECT_EQ(server_count(2, 5), 2U);
  EXPECT_EQ(server_count(3, 5), 3U);
  EXPECT_EQ(server_count(4, 5), 3U);
  EXPECT_EQ(server_count(9, 5), 5U);
  EXPECT_EQ(server_count(9, 3), 3U);
}

class PermitTest : public PolicyTest {
 protected:
  PermitTest() {
    state.apply(Put{{{fact::kStateUuid, kUuid}}});
    for (NodeState& target : fleet.nodes) {
      target.phase = Phase::Online;
      target.last_seen = Tick{};
      target.history.samples = 2;
      target.health.emplace();
      target.health->good_samples = 2;
      target.health->galera = {.container_running = true,
                               .answered = true,
                               .state = "Synced",
                               .cluster_status = "Primary",
                               .state_uuid = kUuid,
                               .size = 3,
                               .last_committed = 10,
                               .ready = true};
    }
  }
  void request_permit(std::size_t index) {
    ReconcilerStatus& reconciler = fleet.nodes[index].reconcilers["engine"];
    reconciler.report.state = protocol::ReconcilerState::Waiting;
    reconciler.report.reason = Reason::PermitRequired;
  }
  const std::string kUuid = "6f1d2c3a-7b1e-11f0-9d55-000000000001";
};

TEST_F(PermitTest, GoesToOneNodeAtATime) {
  request_permit(1);
  request_permit(2);
  ASSERT_NE(next_permit_holder(input()), nullptr);
  EXPECT_EQ(next_permit_holder(input())->name, node(2));

  state.apply(Begin{{.node = node(2), .params = PermitIntent{1, ReconcilerName("engine")}}});
  EXPECT_EQ(next_permit_holder(input()), nullptr);
}

TEST_F(PermitTest, ARepairDoesNotWaitForTheNodeOfASuspendedOperation) {
  for (NodeState& each : fleet.nodes) {
    each.health->consul_role = protocol::ConsulRole::Voter;
    each.health->swarm_role = protocol::SwarmRole::Manager;
  }
  const Operation first{.id = 1, .steps = {{StepKind::Leave, node(3)}}};
  const Operation repair{.id = 2, .steps = {{StepKind::Reserve, node(1)}}};
  state.apply(Put{{{fact::kOperations, std::vector{first}},
                   {fact::kMaintenance.of(node(3)), Maintenance::Leaving},
                   {fact::kHasLeft.of(node(3)), true}}});
  EXPECT_EQ(describe_permit_obstacle(input(), fleet.nodes[0]), "an operation is working on sw3");
  state.apply(Put{{{fact::kOperations, std::vector{first, repair}}}});
  EXPECT_EQ(describe_permit_obstacle(input(), fleet.nodes[0]), "");
}

TEST_F(PermitTest, AMachineThatAwaitsItsRemovalHoldsBackPermitsOnlyUntilItHasLeft) {
  for (NodeState& each : fleet.nodes) {
    each.health->consul_role = protocol::ConsulRole::Voter;
    each.health->swarm_role = protocol::SwarmRole::Manager;
  }
  for (const StepKind kind : {StepKind::Destroy, StepKind::ReleaseHost}) {
    const Operation removal{.id = 1, .steps = {{kind, node(3)}}};
    state.apply(Put{{{fact::kOperations, std::vector{removal}},
                     {fact::kMaintenance.of(node(3)), Maintenance::Leaving},
                     {fact::kHasLeft.of(node(3)), kUnset}}});
    EXPECT_EQ(describe_permit_obstacle(input(), fleet.nodes[0]), "an operation is working on sw3");
    state.apply(Put{{{fact::kHasLeft.of(node(3)), true}}});
    EXPECT_EQ(describe_permit_obstacle(input(), fleet.nodes[0]), "");
  }
}

TEST_F(PermitTest, AChangeOfRoleGoesBeforeTheNextNodeOfAnOperation) {
  for (NodeState& each : fleet.nodes) {
    each.health->consul_role = protocol::ConsulRole::Voter;
    each.health->swarm_role = protocol::SwarmRole::Manager;
  }
  request_permit(2);
  const Operation rolling{.id = 1, .steps = {{StepKind::Reserve, node(1)}}};
  state.apply(Put{{{fact::kOperations, std::vector{rolling}},
                   {fact::kBootstrapGate, current_incarnation(state)},
                   {fact::kChangingRole, node(3)}}});
  EXPECT_EQ(operations::advance(input(), {}).activity, "sw3 is changing its server role");
}

TEST_F(PermitTest, AManagerWhoseDockerHangsIsNotTakenForDemoted) {
  state.apply(Put{{{fact::kBootstrapGate, current_incarnation(state)},
                   {fact::kServer.of(node(1)), true},
                   {fact::kServer.of(node(2)), true},
                   {fact::kMember.of(node(3)), current_incarnation(state)},
                   {fact::kRetiring.of(node(3)), true},
                   {fact::kChangingRole, node(3)}}});
  NodeState& demoted = fleet.nodes[2];
  demoted.server = false;
  demoted.health->consul_role = protocol::ConsulRole::None;
  demoted.health->swarm_role = protocol::SwarmRole::None;
  EXPECT_FALSE(plan_server_roles(input()));
  demoted.health->swarm_role = protocol::SwarmRole::Worker;
  EXPECT_TRUE(plan_server_roles(input()));
}

TEST_F(PermitTest, IsStaleIfTheHolderAlreadyUsedItsNumber) {
  request_permit(1);
  state.apply(Put{{{fact::kLastPermit, 27U}}});
  state.apply(Begin{{.node = node(2), .params = PermitIntent{27, ReconcilerName("engine")}}});
  NodeState& holder = fleet.nodes[1];
  holder.spec.sent.emplace();
  holder.hello.emplace();
  holder.hello->persistent_state.generation = 60;
  holder.spec.generation_sent_at = Tick{} - kUnusedPermitTimeout;
  EXPECT_TRUE(is_permit_stale(input(), holder));
  // The holder has only just received it.
  holder.spec.generation_sent_at = Tick{};
  EXPECT_FALSE(is_permit_stale(input(), holder));
  // The permit is newer than the holder's Hello, so the holder will accept it.
  holder.spec.generation_sent_at = Tick{} - kUnusedPermitTimeout;
  holder.hello->persistent_state.generation = 26;
  EXPECT_FALSE(is_permit_stale(input(), holder));
}

// MariaDB on sw2 is serving, but its Consul server is down.
TEST_F(PermitTest, IsDeniedIfConsulWouldLoseQuorum) {
  request_permit(0);
  for (NodeState& node : fleet.nodes) node.health->consul_role = protocol::ConsulRole::Voter;
  ASSERT_NE(next_permit_holder(input()), nullptr);
  fleet.nodes[1].health->consul_role = protocol::ConsulRole::None;
  EXPECT_EQ(next_permit_holder(input()), nullptr);
  EXPECT_EQ(describe_permit_obstacle(input(), fleet.nodes[0]), "Consul would lose its quorum");
  // The node whose Consul server is down may restart.
  request_permit(1);
  EXPECT_EQ(next_permit_holder(input())->name, node(2));
}

using LostStateTest = PermitTest;

TEST_F(LostStateTest, ConsulIsResetOnlyWhileTheOthersHaveALeader) {
  const auto may_reset = [&](std::size_t index) {
    return may_reset_state(input(), fleet.nodes[index], protocol::RaftGroup::Consul);
  };
  for (NodeState& node : fleet.nodes) node.health->consul_role = protocol::ConsulRole::Voter;
  fleet.nodes[2].reconcilers["consul"].report.reason = Reason::ConsulCrashLoop;
  EXPECT_FALSE(may_reset(2));
  fleet.nodes[0].health->consul_leader = true;
  EXPECT_TRUE(may_reset(2));
  EXPECT_FALSE(may_reset(1)) << "it works";
  fleet.nodes[2].reconcilers["consul"].report = {.state = protocol::ReconcilerState::Working};
  fleet.nodes[2].spec.sent.emplace().consul.may_reset = true;
  EXPECT_TRUE(may_reset(2)) << "a new spec would interrupt the reset";
  fleet.nodes[1].phase = Phase::Lost;
  EXPECT_FALSE(may_reset(2)) << "the leader's sample may be old";
}

TEST_F(LostStateTest, ATermIsConfirmedOnlyByMostOfTheOthers) {
  NodeState& node = fleet.nodes[2];
  node.hello.emplace().persistent_state = {.cluster = ClusterId("c1")};
  node.spec.acked_generation = 0;
  EXPECT_TRUE(may_relearn_term(input(), node));
  fleet.nodes[0].phase = Phase::Refused;
  EXPECT_FALSE(may_relearn_term(input(), node));
}

TEST_F(PermitTest, IsGrantedOnlyForRepairsWhileRaftIsDown) {
  fleet.nodes[0].reconcilers["settings"].report = {.stage = protocol::Stage::Serving,
                                                   .state = protocol::ReconcilerState::Waiting,
                                                   .reason = Reason::PermitRequired};
  EXPECT_EQ(next_permit_holder(input()), nullptr);
  request_permit(0);
  EXPECT_NE(next_permit_holder(input()), nullptr);
}

TEST_F(PermitTest, IsDeniedToAVoterNeededForQuorum) {
  request_permit(0);
  fleet.nodes[0].reconcilers["consul"].report.findings.consul.needed_for_quorum = true;
  EXPECT_EQ(next_permit_holder(input()), nullptr);
}

// A third voter was removed from skep.yaml, but still counts for the quorum.
TEST_F(PermitTest, WaitsForTheSecondOfTwoVotersIfNeededForQuorum) {
  fleet.nodes.pop_back();
  for (NodeState& target : fleet.nodes) target.health->galera.size = 2;
  request_permit(0);
  fleet.nodes[0].health->consul_role = protocol::ConsulRole::Voter;
  EXPECT_NE(next_permit_holder(input()), nullptr) << "two nodes must be able to restart";
  fleet.nodes[0].reconcilers["consul"].report.findings.consul.needed_for_quorum = true;
  EXPECT_EQ(next_permit_holder(input()), nullptr);
  fleet.nodes[1].health->consul_role = protocol::ConsulRole::Voter;
  EXPECT_NE(next_permit_holder(input()), nullptr);
}

TEST_F(PermitTest, IsGrantedIfRestartingHungDockerRestoresQuorum) {
  fleet.nodes[0].health->swarm_role = protocol::SwarmRole::Manager;
  request_permit(1);
  protocol::Report& engine = fleet.nodes[1].reconcilers["engine"].report;
  engine.reconciler = ReconcilerName("engine");
  EXPECT_NE(next_permit_holder(input()), nullptr);
  engine.findings.engine.responsive = true;
  EXPECT_EQ(next_permit_holder(input()), nullptr) << "a restart would restore no vote";
}

TEST_F(PermitTest, IsGrantedIfRestartingAFailedSwarmRestoresQuorum) {
  fleet.nodes[0].health->swarm_role = protocol::SwarmRole::Manager;
  request_permit(1);
  fleet.nodes[1].reconcilers["engine"].report.reconciler = ReconcilerName("swarm");
  EXPECT_NE(next_permit_holder(input()), nullptr);
  fleet.nodes[1].health->swarm_role = protocol::SwarmRole::Manager;
  EXPECT_EQ(next_permit_holder(input()), nullptr) << "it has a vote to lose";
}

TEST_F(PermitTest, RequestDoesNotHideAProblemThatNeedsTheOperator) {
  request_permit(0);
  ReconcilerStatus& galera = fleet.nodes[0].reconcilers["galera"];
  galera.report = {.stage = protocol::Stage::Serving,
                   .state = protocol::ReconcilerState::Waiting,
                   .reason = Reason::AgentLockedOut};
  EXPECT_EQ(blocking_reconciler(fleet.nodes[0]), &galera);
}

TEST_F(PermitTest, IsNumberedAboveTheGeneration) {
  state.apply(Put{{{fact::kQuorateGate, 1U}, {fact::kBootstrapGate, 1U}, {fact::kEpoch, 1U}}});
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    state.apply(Begin{{.node = node(1), .params = params}});
    state.apply(End{node(1), params});
  }
  state.apply(Begin{{.node = node(1), .params = BootstrapIntent{.epoch = 1}}});
  state.apply(End{node(1), BootstrapIntent{.epoch = 1}, IntentState::Done});
  state.apply(Put{{{fact::kLastPermit, 3U}, {fact::kGeneration, 41U}}});
  for (const NodeState& each : fleet.nodes) state.apply(Put{{{fact::kServer.of(each.name), true}}});
  request_permit(1);

  const auto decision = next_decision(input());

  ASSERT_TRUE(decision);
  EXPECT_EQ(decision->event, EventKind::PermitGranted);
  EXPECT_EQ(Facts(std::get<Put>(decision->entries[0]).facts).get(fact::kLastPermit), 42U);
}

TEST_F(PermitTest, IsReleasedOnlyAfterTheHolderAcknowledges) {
  state.apply(Put{{{fact::kLastPermit, 7U}}});
  state.apply(Begin{{.node = node(2), .params = PermitIntent{7, ReconcilerName("engine")}}});
  NodeState& holder = fleet.nodes[1];
  holder.spec.sent = protocol::NodeSpec{};
  holder.spec.assign.permit = permit_for(state, node(2));
  holder.spec.assign.generation = 4;
  holder.spec.acked_generation = 4;
  ASSERT_TRUE(holder.spec.assign.permit);
  EXPECT_FALSE(has_acked_revocation(holder));

  state.apply(Put{{{fact::kRevokedPermit, 7U}}});
  EXPECT_TRUE(is_permit_revoked(state, node(2)));
  EXPECT_FALSE(permit_for(state, node(2)));
  EXPECT_EQ(next_permit_holder(input()), nullptr);
  holder.spec.assign.permit.reset();
  holder.spec.assign.generation = 5;
  EXPECT_FALSE(has_acked_revocation(holder));

  holder.spec.acked_generation = 5;
  EXPECT_TRUE(has_acked_revocation(holder));
}

TEST_F(PermitTest, IsNotHeldDuringAFailingImagePull) {
  NodeState& holder = fleet.nodes[1];
  holder.spec.first_generation = 1;
  const auto send = [&](const char* reconciler, protocol::ReconcilerState result) {
    const protocol::Report report{.generation = 1,
                                  .reconciler = ReconcilerName(reconciler),
                                  .stage = protocol::Stage::Serving,
                                  .state = result};
    update_node(holder, report, Tick{});
  };
  send("galera", protocol::ReconcilerState::Ready);
  send("settings", protocol::ReconcilerState::Working);
  EXPECT_FALSE(has_finished_with_permit(input(), holder)) << "MariaDB may be about to restart";
  send("settings", protocol::ReconcilerState::Failed);
  EXPECT_TRUE(has_finished_with_permit(input(), holder));
  send("engine", protocol::ReconcilerState::Working);
  EXPECT_FALSE(has_finished_with_permit(input(), holder)) << "Docker is being restarted";
}

TEST_F(PermitTest, IsDeniedWhileAnotherNodeIsNotServing) {
  request_permit(1);
  fleet.nodes[2].health->galera.state = "Joiner";

  EXPECT_EQ(next_permit_holder(input()), nullptr);
}

TEST_F(PermitTest, RequiresANewSampleAfterAHello) {
  request_permit(1);
  NodeState& other = fleet.nodes[2];
  update_node(other, protocol::Hello{.node = other.name, .boot_id = "next"}, Tick{});
  EXPECT_EQ(describe_permit_obstacle(input(), fleet.nodes[1]), "sw3 is not known to be serving");

  protocol::Health sample = *other.health;
  sample.boot_id = "next";
  update_node(other, sample, Tick{});
  EXPECT_EQ(describe_permit_obstacle(input(), fleet.nodes[1]), "");
}

TEST_F(PermitTest, IsDeniedWhileAnotherNodeMissesAHeartbeat) {
  request_permit(1);
  fleet.nodes[2].last_seen = Tick{} - Duration(4'000);

  EXPECT_EQ(next_permit_holder(input()), nullptr);
}

}  // namespace spec_builder_test
}  // namespace skep::coordinator
