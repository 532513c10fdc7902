#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

#include "agent/reconcilers/consul/reconciler.h"
#include "common/reasons/docker.h"
#include "tests/fakes/cluster_host.h"
#include "tests/support/pass_outcome.h"
#include "tests/support/power_cuts.h"

namespace skep::agent::consul {
namespace consul_credentials_test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

Secret management(std::uint64_t version) {
  return version == 0 ? Secret() : Secret("management-" + std::to_string(version));
}

Secret token_of(const std::string& node, std::uint64_t version) {
  return protocol::consul_token(management(version), node);
}

/// sw1 and sw2 are servers, and sw3 is a client.
class ConsulCredentialsTest : public testing::Test {
 protected:
  ConsulCredentialsTest() {
    cluster.quorum.expected = 2;
    cluster.quorum.polls_until_leader = 0;
    for (std::size_t i = 0; i < 3; ++i) {
      host(i).docker.start_daemon("");
      contexts.at(i) = support::context_of(i);
      spec(i).peers[2].consul_server = false;
      spec(i).galera.state_uuid = "6f1d2c3a-7b1e-11f0-9d55-02420a4e000b";
      spec(i).tls.identities = {{.domain = protocol::TrustDomain::Consul}};
      assign(i, 1, 0);
      run(i);
      host(i).docker.changes.clear();
    }
  }

  support::ClusterHost& host(std::size_t i) { return *cluster.hosts[i]; }
  protocol::NodeSpec& spec(std::size_t i) { return contexts.at(i).spec; }
  auto& loaded(std::size_t i) { return cluster.quorum.credentials[host(i).address]; }

  /// Sets the versions of both the tokens and the gossip key. `other` is 0 for none.
  void assign(std::size_t i, std::uint64_t used, std::uint64_t other) {
    protocol::ConsulSpec& consul = spec(i).consul;
    consul.gossip_key = Secret("key-" + std::to_string(used));
    consul.other_gossip_key = Secret(other == 0 ? "" : "key-" + std::to_string(other));
    const Secret own = token_of(host(i).node, used);
    consul.acl = {used, own, management(used), other, management(other)};
    if (!spec(i).self().consul_server) consul.acl = {used, own};
  }

  std::string run(std::size_t i, const WaitHistory& waited = {}) {
    const ConsulReconciler reconciler(contexts.at(i));
    return support::outcome_of(support::run_pass(reconciler, host(i), waited));
  }

  /// Takes the first `count` nodes through all phases. Those that are behind must undo nothing.
  void rotate(std::size_t count) {
    for (const auto& [used, other] : {std::pair{1U, 2U}, {2U, 1U}, {2U, 0U}}) {
      for (std::size_t i = 0; i < count; ++i) {
        assign(i, used, other);
        EXPECT_EQ(run(i), "");
        const auto before = std::pair(cluster.quorum.acl.index, loaded(i).keys);
        for (std::size_t j = 0; j < count; ++j) EXPECT_EQ(run(j), "");
        EXPECT_EQ(std::pair(cluster.quorum.acl.index, loaded(i).keys), before);
      }
    }
  }

  bool allows(const CallConsul& call) { return !is_denied(host(0).execute(call)); }
  bool writes(const Secret& token) { return allows(put(token, "/v1/kv/skep/galera/view")); }

  support::FakeCluster cluster;
  std::array<Context, 3> contexts;
};

TEST_F(ConsulCredentialsTest, GrantsOnlyWhatEachCallerNeeds) {
  EXPECT_TRUE(allows(get({}, "/v1/catalog/nodes")));
  EXPECT_FALSE(allows(get({}, "/v1/kv/skep/galera/view")));
  EXPECT_FALSE(writes({}));
  EXPECT_TRUE(writes(token_of("sw3", 1)));
  for (const char* path : {"/v1/kv/other", "/v1/operator/keyring", "/v1/agent/reload"})
    EXPECT_FALSE(allows(put(token_of("sw3", 1), path))) << path;
  EXPECT_THAT(host(0).docker.containers.at("consul").body, Not(HasSubstr("management")));
}

TEST_F(ConsulCredentialsTest, NodesMayWriteOtherServicesOnlyWhileContainersNeedThat) {
  const auto rules = [this](bool registers) {
    spec(0).consul.register_containers = registers;
    EXPECT_EQ(run(0), "");
    return cluster.quorum.acl.policies.at("skep-node-sw3").rules;
  };
  host(0).consul.services["web"] = "{}";
  EXPECT_THAT(rules(false), Not(HasSubstr("service_prefix")));
  EXPECT_THAT(rules(true), HasSubstr("service_prefix"));
  EXPECT_THAT(rules(false), HasSubstr("service_prefix"));
  host(0).consul.services.clear();
  EXPECT_THAT(rules(false), Not(HasSubstr("service_prefix")));
  EXPECT_THAT(host(0).docker.changes, testing::IsEmpty());
}

TEST_F(ConsulCredentialsTest, RotatesWithoutRestart) {
  rotate(3);
  for (std::size_t i = 0; i < 3; ++i) {
    EXPECT_THAT(host(i).docker.changes, testing::IsEmpty());
    EXPECT_THAT(loaded(i).keys, ElementsAre("key-2"));
    EXPECT_TRUE(writes(token_of(host(i).node, 2)));
    EXPECT_FALSE(writes(token_of(host(i).node, 1)));
  }
  cluster.quorum.acl.initialize(management(1).reveal());
  EXPECT_FALSE(writes(management(1))) << "an election must not bring it back";
}

TEST_F(ConsulCredentialsTest, ClientWaitsForTheKeysFromAServer) {
  assign(2, 1, 2);
  EXPECT_THAT(run(2), support::WaitsWith(Reason::ConsulCredentialsOutdated, "distribute"));
  assign(0, 1, 2);
  EXPECT_EQ(run(0), "");
  EXPECT_EQ(run(2), "");
}

TEST_F(ConsulCredentialsTest, RestartsAfterMissingARotation) {
  host(2).power_off();
  rotate(2);
  host(2).power_on();
  assign(2, 2, 0);
  EXPECT_THAT(run(2), support::WaitsWith(Reason::ConsulCredentialsOutdated, "restart"));
  EXPECT_EQ(run(2, {.reason = Reason::ConsulCredentialsOutdated, .elapsed = 15s}), "");
  EXPECT_THAT(loaded(2).keys, ElementsAre("key-2"));
}

TEST_F(ConsulCredentialsTest, CreatesTokensAgainAfterLossOfRaftState) {
  cluster.quorum.acl = {};
  EXPECT_THAT(run(2), support::WaitsWith(Reason::AwaitingConsulToken));
  EXPECT_EQ(run(1), "");
  EXPECT_EQ(run(2), "");
}

TEST_F(ConsulCredentialsTest, RevokesTheTokenOfARemovedNode) {
  spec(0).removed_peers = {spec(0).peers.back()};
  spec(0).peers.pop_back();
  EXPECT_EQ(run(0), "");
  EXPECT_FALSE(writes(token_of("sw3", 1)));
  EXPECT_TRUE(writes(token_of("sw2", 1)));
}

class StoreTokenTest : public ConsulCredentialsTest {
 protected:
  StoreTokenTest() {
    for (std::size_t i = 0; i < 2; ++i) set_store(i, 1, "first", "", 1);
  }
  void set_store(std::size_t i, std::uint64_t version, const char* secret, const char* previous,
                 std::uint64_t oldest) {
    spec(i).consul.store = {true, {}, version, Secret(secret), Secret(previous), oldest};
    EXPECT_EQ(run(i), "");
  }
  bool works(const char* secret, const std::string& node) {
    const Secret token = protocol::consul_token(Secret(secret), node);
    return cluster.quorum.acl.allows(put(token, "/v1/kv/docker/nodes"), node);
  }
};

TEST_F(StoreTokenTest, OpensOnlyDockersKeysOnLoopback) {
  EXPECT_TRUE(works("first", "sw3"));
  EXPECT_FALSE(writes(protocol::consul_token(Secret("first"), "sw3")));
  EXPECT_FALSE(allows(put({}, "/v1/kv/docker/nodes")));
  EXPECT_THAT(host(0).files[std::string(kConfigPath)], HasSubstr("api.sock 127.0.0.1\""));
  EXPECT_THAT(host(2).files[std::string(kConfigPath)], HasSubstr("api.sock\""));
}

TEST_F(StoreTokenTest, SurvivesTheOnlineRotation) {
  rotate(3);
  EXPECT_TRUE(works("first", "sw1"));
}

TEST_F(StoreTokenTest, OldVersionWorksUntilTheRotationIsSettled) {
  set_store(0, 2, "second", "first", 1);
  set_store(1, 2, "second", "", 1);
  EXPECT_TRUE(works("first", "sw3") && works("second", "sw3"));
  set_store(0, 2, "second", "", 2);
  EXPECT_EQ(run(1), "");
  EXPECT_FALSE(works("first", "sw3"));
  EXPECT_TRUE(works("second", "sw3") && writes(token_of("sw3", 1)));
}

TEST_F(StoreTokenTest, IsRevokedWithItsMachine) {
  spec(0).removed_peers = {spec(0).peers.back()};
  spec(0).peers.pop_back();
  EXPECT_EQ(run(0), "");
  EXPECT_FALSE(works("first", "sw3"));
  EXPECT_TRUE(works("first", "sw2"));
}

TEST_F(ConsulCredentialsTest, DemotedServerLeavesRaftAndForgetsTheManagementToken) {
  spec(1).peers[1].consul_server = false;
  assign(1, 1, 0);
  EXPECT_EQ(run(1), "");
  EXPECT_THAT(cluster.quorum.voters, ElementsAre("10.77.0.11"));
  for (const auto& file : host(1).files) EXPECT_THAT(file.second, Not(HasSubstr("management")));
}

// Expired certificates may be the reason why there is no leader.
TEST_F(ConsulCredentialsTest, ReloadsCertificatesWithoutLeader) {
  host(1).power_off();
  const std::string before = loaded(0).revision;
  host(0).files["/etc/skep/tls/consul/revision"] = "renewed";
  EXPECT_THAT(run(0), support::WaitsWith(Reason::AwaitingConsulLeader));
  EXPECT_NE(loaded(0).revision, before);
  EXPECT_THAT(host(0).docker.changes, testing::IsEmpty());
}

TEST_F(ConsulCredentialsTest, RemovesOnlyStaleServicesOfSkep) {
  cluster.quorum.stale_services = {"galera", "mariadb", "web"};
  host(0).consul.services["mariadb"] = "{}";
  EXPECT_EQ(run(0), "");
  EXPECT_THAT(cluster.quorum.stale_services, ElementsAre("mariadb", "web"));
}

}  // namespace consul_credentials_test
}  // namespace skep::agent::consul
