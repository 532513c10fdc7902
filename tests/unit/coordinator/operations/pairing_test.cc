// Pairing on the primary, and seeding on the replica.

#include "coordinator/policy/maintenance/pairing.h"

#include <gmock/gmock.h>

#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/nodes/site.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace pairing_test {

using namespace std::chrono_literals;
using protocol::Leadership;
using protocol::SiteRole;
using protocol::SiteStatus;
using protocol::TaskKind;
using testing::Contains;
using testing::ElementsAre;
using testing::Not;

class PairingFixture : public MembershipTest {
 protected:
  PairingFixture() {
    Config& config = harness.config();
    config.galera.image.clear();
    config.galera.series = "10.11";
    config.galera.settings = {"gtid_domain_id=701"};
    config.backup.enabled = true;
    config.backup.binlog.enabled = true;
    config.site_secrets = {.passwords = {{1, Secret("one")}, {2, Secret("two")}},
                           .seed_repository = {.location = "rest:https://vega/"}};
  }

  const Facts& facts() { return harness.ledger().facts(); }
  protocol::NodeSpec spec_of(int number) { return *harness.agent(number).spec(); }
};

class PairingTest : public PairingFixture {
 protected:
  PairingTest() { EXPECT_EQ(error_of(harness.up()), ""); }

  /// The agents report the pairing as soon as the ledger has it.
  View add(const Pairing& replica, const std::string& series = "") {
    harness.on_step = [this, series](Duration) {
      if (!facts().has(fact::kPairedSites)) return;
      SiteStatus status{.role = SiteRole::Primary, .writable = true, .leadership = {1, 0}};
      for (const Pairing& pairing : facts().get(fact::kPairedSites))
        status.replicas.push_back({.number = pairing.number, .series = series});
      harness.cluster.site = status;
    };
    View view = operate(AddReplicaParams{replica});
    harness.on_step = nullptr;
    return view;
  }

  Pairing lyra{.number = 1, .name = "lyra", .promotable = true, .subnet = "10.0.9.0/24"};
};

TEST_F(PairingTest, AClusterThatWasNeverPairedHasNoSite) {
  EXPECT_FALSE(spec_of(1).site);
}

TEST_F(PairingTest, GivesThePairingToEveryNodeAndArchivesIt) {
  EXPECT_EQ(error_of(add(lyra)), "");
  for (int i = 1; i <= 3; ++i) {
    const protocol::NodeSpec spec = spec_of(i);
    ASSERT_TRUE(spec.site && spec.site->partner() != nullptr);
    EXPECT_EQ(spec.site->known, (Leadership{1, 0}));
    EXPECT_EQ(spec.site->partner()->password.reveal(), "one");
    EXPECT_THAT(spec.firewall.clients, Contains("10.0.9.0/24"));
  }
  EXPECT_THAT(harness.agent(3).tasks_run, Contains(TaskKind::BackupJob));
}

TEST_F(PairingTest, AnAbortEndsAPairingThatTheAgentsHaveNotTakenUp) {
  EXPECT_EQ(reason_of(operate(AddReplicaParams{lyra})), Reason::AwaitingPairing);
  EXPECT_EQ(error_of(abort_operation()), "");
  EXPECT_FALSE(facts().has(fact::kPairedSites));
}

TEST_F(PairingTest, ALostNodeBlocksItUntilItIsAborted) {
  harness.kills_after_write = [&] { return facts().has(fact::kPairedSites); };
  operate(AddReplicaParams{lyra});
  harness.kills_after_write = nullptr;
  lose(node(2));
  EXPECT_NE(error_of(harness.run(OperateRequest{})), "");
  abort_operation();
  EXPECT_FALSE(facts().has(fact::kOperations));
  EXPECT_FALSE(facts().has(fact::kPairedSites));
}

TEST_F(PairingTest, AddingANameAgainReplacesItsPairing) {
  add(lyra);
  EXPECT_EQ(reason_of(add(lyra)), Reason::PairingRefused);  // The number has been used.
  lyra.number = 2;
  EXPECT_EQ(error_of(add(lyra)), "");
  EXPECT_THAT(facts().get(fact::kPairedSites), ElementsAre(lyra));
  EXPECT_THAT(facts().get(fact::kUnpairedSites), ElementsAre(1U));
}

TEST_F(PairingTest, OnlyOneReplicaIsPromotable) {
  add(lyra);
  EXPECT_EQ(reason_of(add({.number = 2, .name = "deneb", .promotable = true})),
            Reason::PairingRefused);
  EXPECT_EQ(error_of(add({.number = 2, .name = "deneb"})), "");
}

TEST_F(PairingTest, NeedsTheBinlogArchive) {
  harness.config().backup.binlog.enabled = false;
  EXPECT_EQ(reason_of(add(lyra)), Reason::PairingRefused);
}

TEST_F(PairingTest, TheSpecKeepsTheSiteAfterARemoval) {
  add(lyra);
  EXPECT_EQ(reason_of(operate(RotateParams{RotationScope::ClientCa})), Reason::ClusterIsPaired);
  EXPECT_EQ(error_of(operate(RemoveReplicaParams{"lyra"})), "");
  const protocol::NodeSpec spec = spec_of(1);
  ASSERT_TRUE(spec.site);
  EXPECT_TRUE(spec.site->paired.empty());
  EXPECT_THAT(spec.site->unpaired, ElementsAre(1U));
  EXPECT_THAT(spec.firewall.clients, Not(Contains("10.0.9.0/24")));
}

TEST_F(PairingTest, LearnsOfASwitchAndThenRefusesWrites) {
  add(lyra);
  harness.cluster.site = SiteStatus{.role = SiteRole::Replica, .leadership = {2, 1}};
  harness.advance(5s);
  EXPECT_EQ(reason_of(operate(AlterParams{{"shop", "orders"}, "FORCE"})), Reason::NotPrimarySite);
  EXPECT_EQ(facts().get(fact::kLeadership), (Leadership{2, 1}));
  EXPECT_EQ(reason_of(operate(RestoreParams{.target = {.backup = "b1"}})), Reason::NotPrimarySite);
}

TEST_F(PairingTest, ThePrimaryIsNotUpgradedPastItsReplica) {
  add(lyra, "10.11");
  harness.config().galera.series = "11.8";
  EXPECT_EQ(reason_of(harness.run(UpRequest{.backup_confirmed = true})),
            Reason::ReplicaNotUpgraded);
  harness.cluster.site->replicas.front().series = "11.8";
  harness.advance(5s);
  EXPECT_EQ(error_of(harness.run(UpRequest{.backup_confirmed = true})), "");
}

class SeedingTest : public PairingFixture {
 protected:
  SeedingTest() { harness.config().replica_of.pairing_file = "lyra.pairing"; }

  void set_up_nodes() {
    EXPECT_EQ(error_of(harness.run(UpRequest{.until = protocol::Stage::Networked})), "");
    params.server = facts().get(fact::kServerSettings);
  }

  RestoreParams params{.target = {.backup = "b1"},
                       .from_cluster = "altair",
                       .seed = SeedParams{.number = 1,
                                          .primary = {.number = 0,
                                                      .name = "altair",
                                                      .promotable = true,
                                                      .addresses = {"10.0.8.11:3306"}},
                                          .leadership = {1, 0}}};
};

TEST_F(SeedingTest, AReplicaIsNeverBootstrappedEmpty) {
  EXPECT_EQ(reason_of(harness.up()), Reason::SeedRefused);
  EXPECT_EQ(harness.cluster.histories, 0);
}

TEST_F(SeedingTest, TheSwitchMakesTheClusterASite) {
  set_up_nodes();
  int with_access = 0;
  harness.on_step = [&](Duration) {
    const auto has_access = [](const fakes::FakeAgent* agent) {
      return agent->spec() && agent->spec()->backup.seed_repository;
    };
    with_access = std::max(with_access,
                           static_cast<int>(std::ranges::count_if(harness.agents(), has_access)));
  };
  EXPECT_EQ(error_of(operate(params)), "");
  EXPECT_EQ(with_access, 1);
  EXPECT_EQ(members(), "sw1 sw2 sw3");
  for (int i = 1; i <= 3; ++i) {
    const protocol::NodeSpec spec = spec_of(i);
    ASSERT_TRUE(spec.site);
    EXPECT_EQ(spec.site->number, 1U);
    EXPECT_EQ(spec.site->seed, (protocol::SiteSeed{facts().get(fact::kStateUuid), "700-7000-42"}));
    EXPECT_THAT(spec.galera.settings, ElementsAre("gtid_domain_id=703"));
    EXPECT_FALSE(spec.backup.seed_repository);
  }
}

TEST_F(SeedingTest, AfterwardsUpChangesNothingAndAppliesNoAccounts) {
  harness.config().accounts.spec.databases.push_back({.name = "app"});
  set_up_nodes();
  operate(params);
  const OperationId last = facts().get(fact::kLastOperation);
  const View view = harness.up();
  EXPECT_EQ(error_of(view), "");
  EXPECT_EQ(facts().get(fact::kLastOperation), last);
  EXPECT_THAT(view.server_settings->settings, ElementsAre("gtid_domain_id=701"));
  for (const fakes::FakeAgent* agent : harness.agents())
    EXPECT_THAT(agent->tasks_run, Not(Contains(TaskKind::ApplyAccounts)));
}

TEST_F(SeedingTest, APromotableReplicaHasNoDelay) {
  harness.config().replica_of.delay = 1h;
  set_up_nodes();
  EXPECT_EQ(reason_of(operate(params)), Reason::PairingRefused);
}

TEST_F(SeedingTest, AServingPrimaryIsNotSeeded) {
  harness.config().replica_of = {};
  harness.up();
  params.server = facts().get(fact::kServerSettings);
  EXPECT_EQ(reason_of(operate(params)), Reason::SeedRefused);
}

TEST_F(SeedingTest, ANumberThatMayHaveBeenThePrimaryIsNotUsedAgain) {
  set_up_nodes();
  operate(params);
  EXPECT_EQ(error_of(operate(params)), "");

  // The roles have changed twice, while this coordinator was not running.
  harness.cluster.site = SiteStatus{.role = SiteRole::Replica, .leadership = {3, 0}};
  harness.advance(5s);
  EXPECT_EQ(reason_of(operate(params)), Reason::SeedRefused);
  params.seed->number = 2;
  params.seed->leadership = {3, 0};
  EXPECT_EQ(error_of(operate(params)), "");
  EXPECT_EQ(facts().get(fact::kSiteNumber), 2U);
}

TEST_F(SeedingTest, AWipedReplicaAwaitsItsSeedAndAPromotedOneDoesNot) {
  ClusterState state;
  state.facts.apply({{fact::kSiteNumber, 1U}, {fact::kLeadership, Leadership{1, 0}}});
  EXPECT_TRUE(awaits_seed(Config{}, state));
  state.facts.apply({{fact::kLeadership, Leadership{2, 1}}});
  EXPECT_FALSE(awaits_seed(harness.config(), state));
}

TEST(SiteStatusTest, TheFollowerSaysHowAReplicaFollows) {
  Config config;
  config.nodes = {{.name = node(1)}, {.name = node(2)}, {.name = node(3)}};
  const Tick now{1h};
  Fleet fleet = make_fleet(config, now);
  EXPECT_FALSE(current_site_status(fleet, now));

  const auto report = [&](int number, std::uint64_t epoch, protocol::FollowState state) {
    NodeState& member = *fleet.find(node(number));
    member.phase = Phase::Online;
    member.history.samples = 1;
    member.last_seen = now;
    member.health.emplace().site = SiteStatus{.role = SiteRole::Replica,
                                              .leadership = {epoch, 0},
                                              .progress = protocol::ReplicaProgress{.state = state},
                                              .follower = node(number)};
  };
  report(1, 1, protocol::FollowState::HistoryChanged);
  report(2, 3, protocol::FollowState::Waiting);
  report(3, 3, protocol::FollowState::Following);
  const auto merged = current_site_status(fleet, now);
  ASSERT_TRUE(merged);
  EXPECT_EQ(merged->leadership.epoch, 3U);
  EXPECT_EQ(merged->follower, node(3));
}

}  // namespace pairing_test
}  // namespace skep::coordinator
