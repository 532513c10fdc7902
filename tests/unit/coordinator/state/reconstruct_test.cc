#include "coordinator/state/reconstruct.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base64.h"
#include "common/random.h"
#include "common/reasons/commands.h"
#include "common/reasons/providers.h"
#include "common/reasons/state.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/pki/authority.h"
#include "coordinator/pki/credential_store.h"
#include "coordinator/policy/bringup/gate_bootstrap.h"
#include "coordinator/policy/maintenance/stop_order.h"
#include "coordinator/policy/recovery/plan_quorum_recovery.h"
#include "coordinator/render/changes/adopt.h"
#include "coordinator/state/adopted_credentials.h"
#include "protocol/encoding/codec.h"
#include "tests/fakes/coordinator/bring_up.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace reconstruct_test {

using protocol::Stage;
using testing::HasSubstr;

constexpr const char* kUuid = "6f1d2c3a-7b1e-11f0-9d55-000000000001";

Config vega_config(int nodes) {
  Config config;
  config.path = "vega.yaml";
  config.cluster = "vega";
  for (int i = 1; i <= nodes; ++i) config.nodes.push_back({.name = node(i)});
  return config;
}

/// Returns the snapshot of a serving member.
NodeSnapshot member(int number, Generation generation = 17) {
  protocol::NodeSpec spec{.cluster = ClusterId("c1"), .cluster_name = "vega", .node = node(number)};
  spec.target_stage = Stage::Serving;
  for (int i = 1; i <= 3; ++i) {
    spec.peers.push_back({.node = node(i), .private_address = "10.77.0.1" + std::to_string(i)});
  }
  spec.consul.gossip_key = Secret("gossip");
  spec.swarm.action = protocol::SwarmAction::Join;
  spec.swarm.cluster = "swarm1";
  spec.galera.cluster_name = "vega";
  spec.galera.run = true;
  spec.galera.state_uuid = kUuid;
  return {.node = node(number),
          .state = {.cluster = ClusterId("c1"),
                    .term = 3,
                    .instance = InstanceId("i1"),
                    .generation = generation,
                    .epoch = 2,
                    .bootstrap_epoch = number == 2 ? Epoch{2} : Epoch{1},
                    .state_uuid = kUuid,
                    .highest_seqno = 100 + number},
          .spec = spec};
}

class ReconstructTest : public testing::Test {
 protected:
  static ClusterState cluster_state(const StateFile& state) {
    return {.facts = state.facts, .intents = state.intents};
  }
  Result<StateFile> rebuild(const NodeId& trusted = {}) const {
    return reconstruct_state(config, nodes, now, trusted);
  }
  std::vector<NodeId> unlisted() const { return rebuild()->facts.nodes_with(fact::kNotAdopted); }

  /// Gives each node a certificate of `ca` that lasts a day.
  void certify(const Authority& ca, protocol::TrustDomain domain) {
    const CertificateProfile profile{"node", {"node"}, true, false, std::chrono::hours(24)};
    for (NodeSnapshot& snapshot : nodes) {
      snapshot.spec->tls.identities.push_back(
          {domain, ca.certificate(), 4, ca.issue_identity(profile, now)->certificate});
    }
  }

  Utc now{Duration(1'790'000'000'000)};
  Config config = vega_config(3);
  std::vector<NodeSnapshot> nodes{member(1), member(2), member(3, 19)};
};

TEST_F(ReconstructTest, RestoresThePairingsWithTheirPasswords) {
  for (NodeSnapshot& snapshot : nodes) {
    snapshot.spec->firewall.clients = {"10.0.8.0/24"};
    snapshot.spec->site =
        protocol::SiteSpec{.number = 2,
                           .paired = {{1, "lyra", true, {"10.0.8.11:3306"}, Secret("pw")}},
                           .known = {2, 1},
                           .seed = {kUuid, "702-7001-9"}};
  }
  const auto state = rebuild();
  ASSERT_TRUE(state);
  EXPECT_EQ(state->facts.get(fact::kSiteNumber), 2U);
  EXPECT_EQ(state->facts.get(fact::kLeadership), (protocol::Leadership{2, 1}));
  EXPECT_EQ(state->facts.get(fact::kSiteSeed).gtid, "702-7001-9");
  EXPECT_THAT(state->facts.get(fact::kPairedSites),
              testing::ElementsAre(Pairing{1, "lyra", true, {"10.0.8.11:3306"}, "10.0.8.0/24"}));
  EXPECT_EQ(state->files.at("secrets/site_password.2"), "pw\n");

  nodes[2].spec->site.reset();
  EXPECT_EQ(rebuild().error().reason, Reason::NodesDisagree);
}

TEST_F(ReconstructTest, RestoresReplacedMachinesAndServerRoles) {
  const NodeId machine("sw2-gen3");
  const NodeSnapshot old_host = nodes[1];
  for (NodeSnapshot& snapshot : nodes) {
    snapshot.spec->peers[0].consul_server = false;
    snapshot.spec->peers[1].node = machine;
  }
  const NodeSnapshot new_host = std::exchange(nodes[1], old_host);
  nodes[1].spec->leave = true;
  EXPECT_EQ(rebuild().error().reason, Reason::MachineNotFound) << "the old host answered";
  nodes[1] = new_host;
  nodes[1].node = nodes[1].spec->node = machine;
  const auto state = rebuild();
  ASSERT_TRUE(state);
  EXPECT_EQ(state->facts.get(fact::kCurrentMachine.of("sw2")), machine);
  EXPECT_EQ(join_names(state->facts.nodes_with(fact::kServer)), "sw2-gen3 sw3");
  EXPECT_TRUE(unlisted().empty());
}

// Only the lost ledger knew the real divergence point.
TEST_F(ReconstructTest, RestoresExclusionAtSeqnoZero) {
  for (NodeSnapshot& snapshot : nodes) snapshot.spec->peers[2].excluded = true;
  const auto state = rebuild();
  ASSERT_TRUE(state);
  EXPECT_EQ(cluster_state(*state).get(fact::kExcluded.of(NodeId("sw3"))),
            (Exclusion{Position{kUuid, 0}}));
  EXPECT_FALSE(cluster_state(*state).has(fact::kExcluded.of(NodeId("sw1"))));
}

// As a member, it would be stopped because of its data and never asked to join.
TEST_F(ReconstructTest, ExcludedNodeIsNotAMember) {
  nodes[2] = member(3, 16);
  for (const std::size_t i : {0U, 1U}) nodes[i].spec->peers[2].excluded = true;
  ClusterState rebuilt = cluster_state(*rebuild(node(1)));
  EXPECT_FALSE(rebuilt.has(fact::kMember.of(node(3))));
  EXPECT_FALSE(rebuilt.has(fact::kJoinAllowed.of(node(3))));
  EXPECT_EQ(rebuilt.get(fact::kMember.of(NodeId("sw1"))), 1U);
  // Now its own spec shows that it was readmitted.
  nodes[2].spec->peers[2].excluded = true;
  rebuilt = cluster_state(*rebuild());
  EXPECT_FALSE(rebuilt.has(fact::kMember.of(NodeId("sw3"))));
  EXPECT_EQ(rebuilt.get(fact::kJoinAllowed.of(NodeId("sw3"))), 1U);
}

TEST_F(ReconstructTest, RestoresPendingForcedSst) {
  nodes[2].spec->galera.epoch = 2;
  nodes[2].spec->galera.force_sst = true;
  const ClusterState rebuilt = cluster_state(*rebuild());
  EXPECT_TRUE(needs_forced_sst(rebuilt, node(3)));
  EXPECT_EQ(rebuilt.get(fact::kJoinAllowed.of(NodeId("sw3"))), 1U);
  EXPECT_FALSE(needs_forced_sst(rebuilt, node(1)));
}

// Otherwise the excluded majority would keep running the old swarm next to the new one.
TEST_F(ReconstructTest, RestoresSwarmQuorumRecovery) {
  nodes[0].spec->swarm.quorum_recovery = {.number = 2};
  ClusterState rebuilt = cluster_state(*rebuild());
  EXPECT_EQ(quorum_recovery_spec(rebuilt, node(1), protocol::RaftGroup::Swarm),
            (protocol::QuorumRecoverySpec{.number = 2}));
  nodes[1].spec->swarm.quorum_recovery = {.number = 2, .rejoin = true};
  rebuilt = cluster_state(*rebuild(node(2)));
  EXPECT_EQ(quorum_recovery_spec(rebuilt, node(1), protocol::RaftGroup::Swarm),
            (protocol::QuorumRecoverySpec{.number = 2}));
  EXPECT_EQ(quorum_recovery_spec(rebuilt, node(3), protocol::RaftGroup::Swarm),
            (protocol::QuorumRecoverySpec{.number = 2, .rejoin = true}));
}

TEST_F(ReconstructTest, RestoresAClassicSwarmIfTheConfigAgrees) {
  for (NodeSnapshot& snapshot : nodes) snapshot.spec->swarm.kind = protocol::SwarmKind::Classic;
  nodes[0].spec->consul.quorum_recovery = {.number = 2};
  EXPECT_EQ(rebuild().error().reason, Reason::ImmutableSetting);
  Config classic = vega_config(3);
  classic.swarm = protocol::SwarmKind::Classic;
  const ClusterState rebuilt = cluster_state(*reconstruct_state(classic, nodes, Utc{}, {}));
  EXPECT_EQ(rebuilt.get(fact::kSwarmKind), protocol::SwarmKind::Classic);
  EXPECT_EQ(rebuilt.get(fact::kQuorumRecovery), (QuorumRecoveryRequest{2, node(1)}));
}

TEST_F(ReconstructTest, RestoresStateOfServingCluster) {
  const auto state = rebuild();
  ASSERT_TRUE(state) << state.error().message;
  const ClusterState rebuilt = cluster_state(*state);
  EXPECT_EQ(rebuilt.get(fact::kClusterId), ClusterId("c1"));
  EXPECT_EQ(rebuilt.get(fact::kTerm), 3U);
  EXPECT_EQ(rebuilt.get(fact::kGeneration), 19U);
  EXPECT_EQ(rebuilt.get(fact::kEpoch), 2U);
  EXPECT_EQ(rebuilt.get(fact::kStateUuid), kUuid);
  EXPECT_EQ(rebuilt.get(fact::kHighestSeqno), 103);
  EXPECT_EQ(rebuilt.get(fact::kPrivateAddress.of(node(2))), "10.77.0.12");
  EXPECT_TRUE(is_gate_open(rebuilt, fact::kQuorateGate));
  EXPECT_TRUE(is_gate_open(rebuilt, fact::kBootstrapGate));
  EXPECT_EQ(rebuilt.get(fact::kSwarmId), "swarm1");
  for (const auto& params : std::vector<IntentParams>{SwarmInitIntent{1}, NetworkCreateIntent{1}}) {
    const Intent* intent = rebuilt.intent(params);
    ASSERT_NE(intent, nullptr);
    EXPECT_EQ(intent->state, IntentState::Done);
  }
  const Intent* bootstrap = bootstrap_intent(rebuilt, 2);
  ASSERT_NE(bootstrap, nullptr);
  EXPECT_EQ(bootstrap->node, node(2));
  EXPECT_EQ(bootstrap->state, IntentState::Done);
  EXPECT_TRUE(bootstrap->as<BootstrapIntent>().from);
  EXPECT_EQ(state->files.at("secrets/gossip_key.1"), "gossip\n");
}

TEST_F(ReconstructTest, PrefersMostRecentlyLoweredHighWaterMark) {
  for (const std::size_t i : {0U, 1U}) nodes[i].state.seqno_reset_epoch = 2;
  EXPECT_FALSE(rebuild(node(3)));
  const ClusterState rebuilt = cluster_state(*rebuild(node(2)));
  EXPECT_EQ(rebuilt.get(fact::kHighestSeqno), 102);
  EXPECT_EQ(rebuilt.get(fact::kSeqnoLoweredEpoch), 2U);
}

TEST_F(ReconstructTest, StateRoundTrips) {
  const auto state = rebuild();
  ASSERT_TRUE(state);
  const auto again = decode_state(encode(*state));
  ASSERT_TRUE(again) << again.error().message;
  EXPECT_EQ(*again, *state);
}

TEST_F(ReconstructTest, RefusesContradictorySnapshots) {
  nodes[1].state.cluster = ClusterId("c2");
  EXPECT_THAT(rebuild().error().message, HasSubstr("different clusters"));
  EXPECT_THAT(rebuild().error().message, HasSubstr("sw2 c2"));
  EXPECT_THAT(rebuild().error().message, HasSubstr("then run `skep state adopt`"));
  nodes[1] = member(2);
  nodes[1].state.state_uuid = "6f1d2c3a-7b1e-11f0-9d55-000000000002";
  EXPECT_THAT(rebuild().error().message, HasSubstr("different Galera state UUIDs"));
  nodes[1] = member(2);
  config.cluster = "lyra";
  EXPECT_THAT(rebuild().error().message, HasSubstr("belongs to cluster vega"));
}

TEST_F(ReconstructTest, NewestNodeDecidesNothingAlone) {
  const std::map<std::string, void (*)(NodeSnapshot&)> lies{
      {"nodes", [](NodeSnapshot& s) { s.spec->peers[0].private_address = "192.0.2.1"; }},
      {"role of sw1", [](NodeSnapshot& s) { s.spec->peers[0].excluded = true; }},
      {"removed nodes", [](NodeSnapshot& s) { s.spec->removed_peers = s.spec->peers; }},
      {"teardown", [](NodeSnapshot& s) { s.spec->down = s.spec->wipe_data = true; }},
      {"MariaDB image", [](NodeSnapshot& s) { s.spec->galera.image = "forged"; }},
      {"MariaDB settings", [](NodeSnapshot& s) { s.spec->galera.settings = {"a=hidden"}; }},
      {"gossip key", [](NodeSnapshot& s) { s.spec->consul.gossip_key = Secret("hidden"); }},
      {"engine CA", [](NodeSnapshot& s) { s.spec->tls.identities = {{.authorities = "forged"}}; }},
      {"swarm recovery",
       [](NodeSnapshot& s) {
         s.spec->swarm.quorum_recovery = {2, true};
       }},
      {"seqno", [](NodeSnapshot& s) { s.state.highest_seqno = 1'000'000'000; }}};
  const StateFile honest = *rebuild(node(1));
  for (const auto& [subject, lie] : lies) {
    SCOPED_TRACE(subject);
    nodes[2] = member(3, 19);
    lie(nodes[2]);
    const auto refused = rebuild();
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().reason, Reason::NodesDisagree);
    const auto& evidence = refused.error().explanation.evidence;
    EXPECT_THAT(evidence, testing::Contains(HasSubstr(subject + " on sw3: ")));
    EXPECT_THAT(evidence, testing::Not(testing::Contains(HasSubstr("hidden"))));
    StateFile trusting = *rebuild(node(1));
    trusting.facts.apply({{fact::kNodeSettings.of(node(3)), kUnset}});
    EXPECT_EQ(trusting, honest);
  }
}

TEST_F(ReconstructTest, StaleMajorityCannotOverrideARecovery) {
  ++nodes[2].state.epoch;
  EXPECT_FALSE(rebuild());
  EXPECT_FALSE(rebuild(node(1)));
  EXPECT_TRUE(rebuild(node(3)));
}

TEST_F(ReconstructTest, TakesSecretsFromTheNodesThatHaveThem) {
  for (NodeSnapshot& snapshot : nodes) {
    snapshot.spec->peers[0].consul_server = false;
    snapshot.spec->consul.acl.version = 3;
    snapshot.spec->endpoint.monitor = {.password = Secret("monitor"), .revision = 4};
    if (snapshot.node != node(1)) snapshot.spec->consul.acl.management_token = Secret("token");
  }
  const auto state = rebuild();
  ASSERT_TRUE(state) << state.error().message;
  EXPECT_EQ(state->files.at("secrets/consul_tokens.3"), "token\n");
  EXPECT_EQ(state->files.at("secrets/passwords.2"), "monitor\n");
  EXPECT_EQ(credential_state(state->facts, Credential::ConsulTokens).version, 3U);
}

TEST_F(ReconstructTest, KeepsTheSecretOfTheStoreTokens) {
  for (NodeSnapshot& snapshot : nodes)
    snapshot.spec->consul.store = {.enabled = true, .version = 1, .secret = Secret("store")};
  EXPECT_EQ(rebuild()->files.at("secrets/node_keys.1"), "store\n");
}

TEST_F(ReconstructTest, KeepsAnAuthorityOnlyWhileItIsInUse) {
  const auto ca = Authority::create("old", now);
  certify(*ca, protocol::TrustDomain::Galera);
  const auto state = rebuild();
  ASSERT_TRUE(state) << state.error().message;
  EXPECT_EQ(state->files.at("secrets/galera_ca.1"), ca->certificate());
  EXPECT_EQ(state->facts.get(fact::kCertificates.of(node(2))).at(0).certificate,
            nodes[1].spec->tls.identities[0].certificate);
  EXPECT_EQ(credential_state(state->facts, Credential::NodeKeys).version, 4U);
  nodes[2] = {.node = node(3)};
  EXPECT_FALSE(rebuild()) << "nothing could sign a certificate for sw3";
  now += std::chrono::hours(25);
  EXPECT_FALSE(rebuild()->files.contains("secrets/galera_ca.1"));
}

TEST_F(ReconstructTest, KeepsASurvivingClientCaKeyOnlyIfTheNodesUseIt) {
  const test::TempDirectory current;
  const test::TempDirectory outdated;
  const CredentialVersion id{Credential::ClientCa, 2};
  ASSERT_TRUE(create_credential(current.path(), id, now));
  ASSERT_TRUE(create_credential(outdated.path(), id, now));
  certify(*read_authority(current.path(), id), protocol::TrustDomain::Client);
  StateFile state = *rebuild();
  keep_client_authority(outdated.path(), state);
  EXPECT_THAT(state.files.at("secrets/client_ca.1"), testing::Not(HasSubstr("PRIVATE KEY")));
  keep_client_authority(current.path(), state);
  EXPECT_THAT(state.files.at("secrets/client_ca.1"), HasSubstr("PRIVATE KEY"));
}

TEST_F(ReconstructTest, FailsIfNoNodeIsEnrolled) {
  nodes = {{.node = node(1)}, {.node = node(2)}, {.node = node(3)}};
  EXPECT_EQ(rebuild().error().code, Code::NotFound);
}

TEST_F(ReconstructTest, NewNodeIsNotAMember) {
  nodes[2] = {.node = node(3)};
  const auto state = rebuild();
  ASSERT_TRUE(state);
  EXPECT_FALSE(state->facts.has(fact::kMember.of(node(3))));
  EXPECT_TRUE(state->facts.has(fact::kMember.of(node(1))));
}

TEST_F(ReconstructTest, ReportsUnlistedPeer) {
  config = vega_config(2);
  nodes.pop_back();
  EXPECT_EQ(unlisted(), std::vector{node(3)});
  EXPECT_THAT(adopt_text("vega", nodes, unlisted(), {}), HasSubstr("sw3 belongs to the cluster"));
}

// The unlisted node could keep serving after a teardown, or have the newest rows.
TEST_F(ReconstructTest, RemembersUnlistedPeerInLedger) {
  config = vega_config(2);
  nodes.pop_back();
  const ClusterState rebuilt = cluster_state(*rebuild());
  const Request request = UpRequest{};
  const Fleet two = make_fleet(config, Tick{});
  EXPECT_EQ(unlisted_node_names({config, request, rebuilt, two, Now{}}), "sw3");
  const Fleet three = make_fleet(vega_config(3), Tick{});
  EXPECT_EQ(unlisted_node_names({config, request, rebuilt, three, Now{}}), "");
}

TEST_F(ReconstructTest, RefusesWithoutAnySpec) {
  for (NodeSnapshot& snapshot : nodes) snapshot.spec.reset();
  EXPECT_EQ(rebuild().error().code, Code::Refused);
}

TEST_F(ReconstructTest, RestoresInterruptedDown) {
  for (NodeSnapshot& snapshot : nodes) snapshot.spec->down = true;
  const auto state = rebuild();
  ASSERT_TRUE(state);
  EXPECT_TRUE(is_down_in_progress(cluster_state(*state)));
}

TEST_F(ReconstructTest, KeepsGaleraClusterNameFromRecovery) {
  for (NodeSnapshot& snapshot : nodes) snapshot.spec->galera.cluster_name = "vega.2";
  EXPECT_EQ(rebuild()->facts.get(fact::kGroupEpoch), 2U);
}

TEST_F(ReconstructTest, KeepsUnconfirmedFirstBootstrapOpen) {
  for (NodeSnapshot& snapshot : nodes) snapshot.state.state_uuid.clear();
  const auto state = rebuild();
  ASSERT_TRUE(state);
  const ClusterState rebuilt = cluster_state(*state);
  EXPECT_FALSE(is_gate_open(rebuilt, fact::kBootstrapGate));
  ASSERT_NE(bootstrap_intent(rebuilt, 2), nullptr);
  EXPECT_EQ(bootstrap_intent(rebuilt, 2)->state, IntentState::Open);
}

const char* const kAgentState =
    R"({"format": 2, "cluster": "c1", "term": 3, "epoch": 2, "state_uuid": "u", "highest_seqno": 7})";

TEST(NodeSnapshotTest, ParsesStateAndSpec) {
  const std::string output = std::string(kAgentState) + "\n--skep--\n" +
                             encode_base64(protocol::encode(*member(1).spec)) + "\n";
  const auto read = parse_node_snapshot(node(1), output);
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(read->state.cluster.value, "c1");
  EXPECT_EQ(read->state.highest_seqno, 7);
  EXPECT_EQ(read->spec, member(1).spec);
  EXPECT_FALSE(parse_node_snapshot(node(2), output)) << "the spec belongs to sw1";
}

TEST(NodeSnapshotTest, UnenrolledHostHasEmptySnapshot) {
  const auto read = parse_node_snapshot(node(1), "\n--skep--\n");
  ASSERT_TRUE(read);
  EXPECT_TRUE(read->state.cluster.empty());
  EXPECT_FALSE(read->spec);
}

TEST(NodeSnapshotTest, RefusesStateOfVersion01) {
  const auto read = parse_node_snapshot(node(1), "{\"format\": 1}\n--skep--\n");
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().reason, Reason::NodeStateUnsupported);
}

TEST(NodeSnapshotTest, SurvivesCorruptedOutput) {
  constexpr std::uint64_t kSeed = 11;
  SCOPED_TRACE("seed " + std::to_string(kSeed));
  SeededRandom random(kSeed);
  const std::string good = std::string(kAgentState) + "\n--skep--\n" +
                           encode_base64(protocol::encode(*member(1).spec)) + "\n";
  for (int i = 0; i < 2'000; ++i) {
    std::string bad = good;
    for (int n = 0; n < 3; ++n)
      bad[random.below(bad.size())] = static_cast<char>(random.below(256));
    if (random.below(4) == 0) bad.resize(random.below(bad.size()));
    const auto read = parse_node_snapshot(node(1), bad);
    if (!read) {
      EXPECT_FALSE(read.error().message.empty());
    }
  }
}

TEST_F(ReconstructTest, ANodeThatHasMissedARestoreCannotBeTrusted) {
  nodes[0].state.restore_epoch = nodes[1].state.restore_epoch = 2;
  nodes[2].state.state_uuid = "6f1d2c3a-7b1e-11f0-9d55-000000000002";
  EXPECT_EQ(rebuild().error().reason, Reason::NodesDisagree);
  EXPECT_EQ(rebuild(node(3)).error().reason, Reason::NodesDisagree);
  const Facts facts = rebuild(node(1))->facts;
  EXPECT_EQ(facts.get(fact::kStateUuid), kUuid);
  EXPECT_EQ(facts.get(fact::kRestoreEpoch), 2U);
  EXPECT_THAT(facts.nodes_with(fact::kPredatesRestore), testing::ElementsAre(node(3)));
  EXPECT_FALSE(facts.has(fact::kMember.of(node(3))));
}

}  // namespace reconstruct_test
}  // namespace skep::coordinator
