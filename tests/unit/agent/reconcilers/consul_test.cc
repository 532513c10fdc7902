#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/reconcilers/consul/configuration.h"
#include "agent/reconcilers/consul/reconciler.h"
#include "common/reasons/docker.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::consul {
namespace consul_test {

using support::ClusterHost;
using support::FakeCluster;
using support::WaitsWith;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class ConsulTest : public testing::Test {
 protected:
  ConsulTest() {
    for (auto& machine : cluster.hosts) machine->docker.start_daemon("");
  }

  FakeCluster cluster;
  ClusterHost& host = *cluster.hosts[0];

  std::string run(std::size_t index, const Context& context) {
    auto end = support::run_pass(ConsulReconciler(context), *cluster.hosts[index]);
    return support::outcome_of(end);
  }
  std::string run(std::size_t index) { return run(index, support::context_of(index)); }
  void bring_up() {
    for (int round = 0; round < 5; ++round) {
      for (std::size_t i = 0; i < 3; ++i) run(i);
    }
  }
};

TEST_F(ConsulTest, ReportsLiveServersWhileAwaitingLeader) {
  EXPECT_THAT(run(0), WaitsWith(Reason::AwaitingConsulLeader, "1 of 3"));
  EXPECT_THAT(run(1), WaitsWith(Reason::AwaitingConsulLeader, "2 of 3"));
  bring_up();
  EXPECT_EQ(run(0), "");
  EXPECT_EQ(cluster.quorum.voters.size(), 3U);
}

TEST_F(ConsulTest, JoinsAgainIfTheLeaderTakesItForLeaving) {
  bring_up();
  cluster.quorum.seen_leaving = cluster.quorum.up;
  Context context = support::context_of(0);
  context.spec.galera.state_uuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";
  EXPECT_THAT(run(0, context), WaitsWith(Reason::AwaitingConsulLeader, "3 of 3"));
  host.docker.changes.clear();
  const WaitHistory waited{.reason = Reason::AwaitingConsulLeader, .elapsed = 15s};
  auto end = support::run_pass(ConsulReconciler(context), host, waited);
  EXPECT_EQ(support::outcome_of(end), "");
  EXPECT_THAT(host.docker.changes, testing::IsEmpty());
}

// Recreating it needs a permit, which may in turn need this server for quorum.
TEST_F(ConsulTest, UnpausesContainerBeforeRecreatingIt) {
  bring_up();
  host.docker.containers.at("consul").status = "paused";
  host.docker.changes.clear();
  Context context = support::context_of(0);
  context.spec.consul.image = "consul:1.16";
  run(0, context);
  ASSERT_FALSE(host.docker.changes.empty());
  EXPECT_THAT(host.docker.changes.front(), HasSubstr("unpause"));
}

// Otherwise a reboot would apply the new file while the label still describes the old one.
TEST_F(ConsulTest, KeepsOldConfigUntilRestartIsPermitted) {
  bring_up();
  Context context = support::context_of(0);
  context.spec.consul.recursors = {"10.77.0.53"};
  const ConsulReconciler reconciler(context);
  Runner runner(reconciler);
  while (!runner.is_changing()) runner.on_result(host.execute(runner.next().value()));
  EXPECT_TRUE(runner.is_disruptive()) << runner.describe();
}

TEST_F(ConsulTest, ReportsNeededForQuorumWhileRaftCountsFormerServer) {
  bring_up();
  const ConsulReconciler reconciler(support::context_of(0));
  const auto is_needed = [&] {
    Runner runner(reconciler);
    while (const auto effect = runner.next()) runner.on_result(host.execute(*effect));
    return runner.findings().consul.needed_for_quorum;
  };
  EXPECT_FALSE(is_needed());
  cluster.quorum.voters.insert("10.77.0.14");
  EXPECT_TRUE(is_needed());
  cluster.quorum.up.insert("10.77.0.14");
  EXPECT_FALSE(is_needed());
  cluster.quorum.up.erase("10.77.0.13");
  EXPECT_TRUE(is_needed()) << "the dead server may also be a configured one";
  cluster.quorum.up = {"10.77.0.11", "10.77.0.12", "10.77.0.13"};

  cluster.quorum.polls_until_leader = 100;
  EXPECT_TRUE(is_needed()) << "even without a leader";
  cluster.quorum.voters.erase("10.77.0.14");
  EXPECT_FALSE(is_needed());
}

TEST_F(ConsulTest, ServerLeavesRaftBeforeBecomingClient) {
  bring_up();
  Context context = support::context_of(2);
  context.spec.consul.recursors = {"10.77.0.53"};
  run(2, context);
  ASSERT_THAT(cluster.hosts[2]->docker.changes, testing::Contains(HasSubstr("DELETE")));
  EXPECT_EQ(cluster.quorum.voters.size(), 3U) << "a node that remains a server keeps its vote";
  context.spec.peers[2].consul_server = false;
  run(2, context);
  EXPECT_THAT(cluster.quorum.voters, ElementsAre("10.77.0.11", "10.77.0.12"));
}

TEST_F(ConsulTest, VoterStaysServerWhileThereIsNoLeader) {
  bring_up();
  cluster.quorum.polls_until_leader = 100;
  host.docker.changes.clear();
  Context context = support::context_of(0);
  context.spec.peers[0].consul_server = false;
  EXPECT_THAT(run(0, context), WaitsWith(Reason::AwaitingConsulLeader, "vote"));
  host.consul.unresponsive = true;
  EXPECT_THAT(run(0, context), WaitsWith(Reason::AwaitingConsul));
  EXPECT_THAT(host.docker.changes, testing::IsEmpty());
}

TEST_F(ConsulTest, NewServerOnlyChangesTheFile) {
  bring_up();
  host.docker.changes.clear();
  Context context = support::context_of(0);
  context.spec.galera.state_uuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";
  context.spec.peers.push_back({.node = NodeId("sw4"), .private_address = "10.77.0.14"});
  context.spec.consul.bootstrap_expect = 4;
  EXPECT_EQ(run(0, context), "");
  EXPECT_THAT(host.files["/etc/skep/consul/consul.json"], HasSubstr("10.77.0.14"));
  EXPECT_THAT(host.docker.changes, testing::IsEmpty());
}

TEST_F(ConsulTest, RestartsForFewerServersBeforeFirstElection) {
  run(0);
  Context context = support::context_of(0);
  context.spec.peers.resize(1);
  context.spec.consul.bootstrap_expect = 1;
  run(0, context);
  EXPECT_THAT(host.docker.changes, testing::Contains(HasSubstr("DELETE /containers/consul")));
}

TEST_F(ConsulTest, LeavingLeaderGivesUpItsVoteAndLeavesGracefully) {
  bring_up();
  Context context = support::context_of(0);
  context.spec.down = context.spec.leave = true;
  EXPECT_EQ(run(0, context), "");
  EXPECT_THAT(cluster.quorum.voters, ElementsAre("10.77.0.12", "10.77.0.13"));
  EXPECT_THAT(cluster.quorum.left, ElementsAre("10.77.0.11"));
  EXPECT_TRUE(host.docker.containers.empty());
}

TEST_F(ConsulTest, PrunesOnlyRemovedNodes) {
  bring_up();
  cluster.quorum.failed_clients = {"app1", "sw3", "sw9"};
  Context context = support::context_of(0);
  context.spec.removed_peers = {{.node = NodeId("sw3")}, {.node = NodeId("sw9")}};
  EXPECT_EQ(run(0, context), "");
  EXPECT_THAT(cluster.quorum.failed_clients, ElementsAre("app1", "sw3")) << "sw3 was added again";
}

TEST_F(ConsulTest, RetryJoinExcludesOwnAddress) {
  run(0);
  const std::string config = host.files["/etc/skep/consul/consul.json"];
  EXPECT_THAT(config, HasSubstr("\"retry_join\": [\n    \"10.77.0.12\",\n    \"10.77.0.13\"\n  ]"));
  EXPECT_THAT(config, HasSubstr("\"client_addr\": \"127.0.0.1\""));
  EXPECT_THAT(config, HasSubstr("\"encrypt\": \"gossip\""));
}

// Docker moves its bridge if 172.17.0.0/16 is in use, and Consul exits if it cannot bind.
TEST_F(ConsulTest, BindsDnsToActualBridgeAddress) {
  run(0);
  EXPECT_THAT(host.files["/etc/skep/consul/consul.json"],
              HasSubstr(R"("dns": "127.0.0.1 10.77.0.11 {{ GetInterfaceIP \"^docker0$\" }}")"));
}

TEST_F(ConsulTest, KeepsGossipKeyOutOfContainerDefinition) {
  run(0);
  EXPECT_THAT(host.docker.containers.at("consul").body, Not(HasSubstr("gossip")));
}

TEST_F(ConsulTest, ForwardsToTheHostsNameServersAndDoesNotRestartForThem) {
  Context context = support::context_of(0);
  context.spec.consul.recursors.clear();
  context.spec.galera.state_uuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";
  run(0, context);
  const std::string id = host.docker.containers.at("consul").id;
  host.files["/etc/resolv.conf"] =
      "nameserver 10.77.0.11\nnameserver 10.77.0.12\nnameserver 127.0.0.53\nnameserver 10.0.80.11";
  run(0, context);
  EXPECT_THAT(host.files["/etc/skep/consul/consul.json"],
              HasSubstr("\"recursors\": [\n    \"10.0.80.11\"\n  ]"));
  EXPECT_EQ(host.docker.containers.at("consul").id, id);
}

TEST(ConsulDecideTest, ForwardsOverIpv6OnlyIfThereIsNoIpv4Server) {
  const auto config = [](std::vector<std::string> servers) {
    return complete({.name_servers = std::move(servers)}).config;
  };
  EXPECT_THAT(config({"2001:db8::1", "192.0.2.1"}), HasSubstr("[\n    \"192.0.2.1\"\n  ]"));
  EXPECT_THAT(config({"::1", "2001:db8::1"}), HasSubstr("[\n    \"[2001:db8::1]:53\"\n  ]"));
  EXPECT_THAT(config({"fe80::1%eth0", "2001::db8::1"}), Not(HasSubstr("recursors")));
}

TEST(ConsulDecideTest, UsesNewSettingsOnlyForReleasesThatKnowThem) {
  const auto config = [](const char* image) {
    return complete({.consul = {.image = image}}).config;
  };
  for (const char* image : {"hashicorp/consul", "hashicorp/consul:1.21-ubi", "r:5000/consul:2.0.3",
                            "hashicorp/consul:1.16@sha256:ab"})
    EXPECT_THAT(config(image), HasSubstr("server_rejoin_age_max")) << image;
  for (const char* image : {"skep/consul:1.8.7", "consul:1.15", "hashicorp/consul@sha256:12"})
    EXPECT_THAT(config(image), Not(HasSubstr("server_rejoin_age_max"))) << image;
}

TEST(ConsulDecideTest, LetsAServerRejoinAfterALongDowntime) {
  const Desired desired = complete({});
  Facts facts{.config = desired.config, .has_server_metadata = true};
  facts.container = docker::Container{.status = "running", .labels = desired.container.labels};
  EXPECT_TRUE(std::holds_alternative<Wait>(decide(facts, desired).value()));
  facts.log = {R"([ERROR] agent: startup error: error="refusing to rejoin cluster because")"};
  const Change change = std::get<Change>(decide(facts, desired).value());
  EXPECT_EQ(std::get<RemoveFile>(change.effect).path, "/var/lib/skep/consul/server_metadata.json");
}

TEST_F(ConsulTest, RecreatesRemovedContainer) {
  bring_up();
  host.execute(docker::remove_container("consul")).value();
  EXPECT_EQ(run(0), "");
  EXPECT_EQ(host.docker.containers.at("consul").status, "running");
}

class ConsulCrashLoopTest : public testing::Test {
 protected:
  ConsulCrashLoopTest() {
    desired.consul.image = "skep/consul:1";
    desired = complete(std::move(desired));
    facts.config = desired.config;
    facts.keyrings.fill({""});
    facts.container = docker::Container{.status = "restarting", .labels = desired.container.labels};
  }

  Desired desired;
  Facts facts;
};

/// A power failure in Consul's first half minute.
TEST_F(ConsulCrashLoopTest, SetsDataAsideIfNodeIdIsCorrupt) {
  facts.has_id = true;
  facts.log = {"==> failed to setup node ID: NodeID in /consul/data/node-id is invalid: length"};
  const auto message = [&] {
    const auto decision = decide(facts, desired);
    const auto* change = decision ? std::get_if<Change>(&*decision) : nullptr;
    return change == nullptr ? "" : change->description;
  };
  EXPECT_THAT(message(), HasSubstr("set Consul's data aside"));
  facts.has_id = false;
  EXPECT_EQ(message(), "") << "the data was already set aside";
  facts.has_id = true;
  facts.log = {"==> listen udp 127.0.0.1:53: bind: address already in use"};
  EXPECT_EQ(message(), "") << "an unrelated error";
}

TEST_F(ConsulCrashLoopTest, SetsDamagedDataAsideOnlyWithConsent) {
  const auto wait_after = [&](const std::string& error) {
    facts.log = {"Starting Consul agent", error, "[INFO]  agent: Exit code: code=1"};
    return std::get<Wait>(*decide(facts, desired));
  };
  const std::string damage = "Failed to start Raft: invalid database";
  EXPECT_THAT(wait_after(damage).message, HasSubstr(damage));
  EXPECT_FALSE(wait_after(damage).on_timeout);
  desired.consul.may_reset = true;
  EXPECT_TRUE(wait_after(damage).on_timeout);
  EXPECT_FALSE(wait_after("Failed to start Raft: no space left on device").on_timeout);
  EXPECT_FALSE(wait_after("Error parsing consul.json").on_timeout);
}

TEST_F(ConsulTest, ConfigChangeIsDisruptive) {
  bring_up();
  auto context = support::context_of(0);
  context.spec.consul.recursors = {"10.77.0.2"};
  const ConsulReconciler reconciler(context);
  Runner runner(reconciler);
  bool disrupted = false;
  while (auto effect = runner.next()) {
    disrupted = disrupted || runner.is_disruptive();
    runner.on_result(host.execute(*effect));
  }
  EXPECT_TRUE(disrupted);
  EXPECT_TRUE(*runner.outcome());
}

TEST_F(ConsulTest, WaitsForLeaderWithoutQuorum) {
  bring_up();
  cluster.hosts[1]->power_off();
  cluster.hosts[2]->power_off();
  EXPECT_THAT(run(0), WaitsWith(Reason::AwaitingConsulLeader, "1 of 3"));
}

TEST_F(ConsulTest, ToleratesMissingServerAfterBootstrap) {
  bring_up();
  cluster.hosts[2]->power_off();
  cluster.quorum.voters.erase("10.77.0.13");
  EXPECT_THAT(run(0), WaitsWith(Reason::AwaitingConsulVoters, "2 of 3"));
  auto context = support::context_of(0);
  context.spec.galera.state_uuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";
  EXPECT_EQ(run(0, context), "");
}

constexpr const char* kMarker = "/var/lib/skep/consul.quorum-recovery";

Context recovery_context(std::size_t index) {
  Context context = support::context_of(index);
  context.spec.galera.state_uuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";
  context.spec.consul.quorum_recovery = {.number = 7};
  return context;
}

class ConsulQuorumRecoveryTest : public ConsulTest {
 protected:
  ConsulQuorumRecoveryTest() {
    bring_up();
    for (auto& machine : cluster.hosts) {
      machine->files["/var/lib/skep/consul/node-id"] = "id-" + machine->node;
      machine->files["/var/lib/skep/consul/raft/raft.db"] = "log";
    }
  }
};

TEST_F(ConsulQuorumRecoveryTest, ContinuesAsOnlyServerAfterQuorumLoss) {
  cluster.hosts[1]->power_off();
  cluster.hosts[2]->power_off();
  host.docker.changes.clear();
  EXPECT_THAT(run(0, recovery_context(0)), WaitsWith(Reason::AwaitingConsulLeader, "1 of 3"));
  // Consul reads peers.json only at startup.
  EXPECT_THAT(host.docker.changes,
              ElementsAre(HasSubstr("DELETE /containers/consul"), HasSubstr("create"),
                          HasSubstr("/containers/consul/start")));
  EXPECT_EQ(host.files[kMarker], "7 forced\n");
  EXPECT_EQ(host.files["/var/lib/skep/consul/raft/peers.json"],
            "[{\"address\":\"10.77.0.11:8300\",\"id\":\"id-sw1\",\"non_voter\":false}]\n");
  // Simulate Consul applying peers.json.
  cluster.quorum.voters = {"10.77.0.11"};
  EXPECT_EQ(run(0, recovery_context(0)), "");
  EXPECT_EQ(host.files["/var/lib/skep/consul/raft/raft.db"], "log");
}

TEST_F(ConsulQuorumRecoveryTest, ChangesNothingIfLeaderExists) {
  cluster.hosts[2]->power_off();
  const std::size_t before = host.docker.changes.size();
  EXPECT_EQ(run(0, recovery_context(0)), "");
  EXPECT_EQ(host.files[kMarker], "7 leader_present\n");
  EXPECT_EQ(host.docker.changes.size(), before);
}

TEST_F(ConsulQuorumRecoveryTest, CannotRecoverWithoutRaftState) {
  cluster.hosts[1]->power_off();
  cluster.hosts[2]->power_off();
  host.files.erase("/var/lib/skep/consul/raft/raft.db");
  EXPECT_THAT(run(0, recovery_context(0)),
              HasSubstr("no Raft state to recover from, so bring back"));
  EXPECT_EQ(host.files[kMarker], "7 no_state\n");
}

TEST_F(ConsulTest, DownRemovesTheContainerAndKeepsItsData) {
  bring_up();
  host.files["/var/lib/skep/consul/raft"] = "log";
  auto context = support::context_of(0);
  context.spec.down = true;
  EXPECT_EQ(run(0, context), "");
  EXPECT_TRUE(host.docker.containers.empty());
  EXPECT_TRUE(host.has("/var/lib/skep/consul/raft"));
}

struct ThirdNode : support::OneHost {
  ThirdNode() : OneHost(2) {
    for (auto& machine : cluster.hosts) machine->docker.start_daemon("");
    for (std::size_t i = 0; i < 2; ++i) {
      (void)support::run_pass(ConsulReconciler(support::context_of(i)), *cluster.hosts[i]);
    }
  }
};

TEST(ConsulPowerCutTest, ConvergesAfterPowerCutAtAnyStep) {
  support::Reconcilers reconcilers;
  reconcilers.push_back(std::make_unique<ConsulReconciler>(support::context_of(2)));
  const int effects = support::cut_at_every_effect<ThirdNode>(
      [] { return std::make_unique<ThirdNode>(); }, reconcilers,
      [](ThirdNode& node) {
        return node.host().files["/etc/skep/consul/consul.json"] +
               node.host().docker.containers.at("consul").body + node.cluster.quorum.leader();
      });
  EXPECT_GT(effects, 30);
}

/// The other servers are off. wait() simulates Consul consuming peers.json.
struct LastServer : ThirdNode {
  LastServer() {
    for (int round = 0; round < 5; ++round) {
      for (std::size_t i = 0; i < 3; ++i) {
        (void)support::run_pass(ConsulReconciler(support::context_of(i)), *cluster.hosts[i]);
      }
    }
    host().files["/var/lib/skep/consul/node-id"] = "id";
    host().files["/var/lib/skep/consul/raft/raft.db"] = "log";
    cluster.hosts[0]->power_off();
    cluster.hosts[1]->power_off();
  }
  void wait(Duration /*time*/) {
    if (host().files.erase("/var/lib/skep/consul/raft/peers.json") > 0) {
      cluster.quorum.voters = {"10.77.0.13"};
    }
  }
};

TEST(ConsulPowerCutTest, RecoversQuorumAfterPowerCutAtAnyStep) {
  support::Reconcilers reconcilers;
  reconcilers.push_back(std::make_unique<ConsulReconciler>(recovery_context(2)));
  support::cut_at_every_effect<LastServer>(
      [] { return std::make_unique<LastServer>(); }, reconcilers,
      [](LastServer& node) { return node.host().files[kMarker] + node.cluster.quorum.leader(); });
}

TEST(ConsulFactsTest, ToleratesMalformedResponses) {
  const EffectResult garbage =
      HttpResult{.status = 200, .body = "[{\"Tags\":7},3,{\"Servers\":{}}]"};
  std::vector<EffectResult> results;
  for (const Effect& probe : probes({})) {
    results.push_back(garbage);
    if (std::holds_alternative<ReadFile>(probe)) results.back() = FileContents{"many forced"};
    if (std::holds_alternative<ListDirectory>(probe)) results.back() = DirectoryListing{};
    if (std::holds_alternative<CallDocker>(probe)) results.back() = HttpResult{.status = 404};
  }
  const auto facts = read(results);
  ASSERT_TRUE(facts);
  EXPECT_FALSE(facts->responsive);
  EXPECT_EQ(facts->quorum_recovery.number, 0U);
}

}  // namespace consul_test
}  // namespace skep::agent::consul
