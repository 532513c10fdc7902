// Tests the operations of `skep replica`, against a script of what the agents report.

#include "common/reasons/operations.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace site_operation_test {

using namespace std::chrono_literals;
using protocol::FollowState;
using protocol::SiteRole;
using protocol::SiteStatus;
using testing::HasSubstr;
using testing::IsEmpty;

/// The cluster vega is site 0 and the primary. Its partner lyra is site 1.
class SiteOperationTest : public MembershipTest {
 public:
  SiteOperationTest() {
    harness.config().galera.series = "10.11";
    EXPECT_EQ(error_of(harness.up()), "");
    const std::vector<Pairing> paired{{.number = 1, .name = "lyra", .promotable = true}};
    const protocol::Leadership first{.epoch = 1, .primary = 0};
    EXPECT_TRUE(harness.ledger().put({{fact::kPairedSites, paired}, {fact::kLeadership, first}}));
    const protocol::ReplicaReport lyra{.number = 1,
                                       .age = 1s,
                                       .progress = {.state = FollowState::Following, .lag = 1s},
                                       .series = "10.11"};
    harness.cluster.site = SiteStatus{
        .role = SiteRole::Primary, .writable = true, .leadership = first, .replicas = {lyra}};
    harness.on_step = [this](Duration) { run_agents(); };
  }
  void TestBody() override {}

  /// Returns false if the switch has ended before that write.
  bool switch_with_crash(std::uint64_t write) {
    carry_out = [this] { become_replica(); };
    harness.crash_after_write(write);
    EXPECT_EQ(error_of(operate(SiteSwitchParams{})), "");
    EXPECT_EQ(requests_taken, 1);
    expect_ended(OperationState::Succeeded);
    return harness.restarts() > 0;
  }

 protected:
  SiteStatus& site() { return *harness.cluster.site; }
  const Facts& facts() { return harness.ledger().facts(); }
  const Operation& last() { return facts().get(fact::kFinishedOperations).back(); }

  void become_replica() {
    site().role = SiteRole::Replica;
    site().writable = false;
    site().leadership = {.epoch = 2, .primary = 1};
    site().progress = protocol::ReplicaProgress{
        .state = FollowState::Following, .position = "702-7001-40", .lag = 1h};
  }
  void become_primary() {
    site().role = SiteRole::Primary;
    site().writable = true;
    site().progress.reset();
  }
  void finish_promotion() {
    become_primary();
    site().leadership = {.epoch = 3, .primary = 0};
    site().inherited = "700-7000-9,702-7001-42";
  }

  /// Starts the operation, and kills its command once the agents have taken up the request.
  void interrupt(OperationParams params) {
    harness.kills_after_write = [this] { return facts().has(fact::kSiteRequest); };
    operate(std::move(params));
    harness.kills_after_write = nullptr;
    run_agents();
  }

  void expect_ended(OperationState state) {
    EXPECT_THAT(facts().get(fact::kOperations), IsEmpty());
    EXPECT_FALSE(facts().has(fact::kSiteRequest));
    EXPECT_EQ(last().state, state);
  }

  /// What the agents do five seconds after they have taken up a request, and on its withdrawal.
  std::function<void()> carry_out;
  std::function<void()> on_withdrawal;
  bool ignores_requests = false;
  int requests_taken = 0;

 private:
  void run_agents() {
    if (!harness.cluster.site) return;
    const auto request = facts().find(fact::kSiteRequest);
    if (request && request->id > site().last_request && !ignores_requests) {
      EXPECT_EQ(request->epoch, site().leadership.epoch);
      site().last_request = request->id;
      site().writable = false;
      site().role = request->action == protocol::SiteAction::Switch ? SiteRole::Switching
                                                                    : SiteRole::Promoting;
      ++requests_taken;
      taken_at_ = harness.now().tick;
    }
    if (site().role != SiteRole::Switching && site().role != SiteRole::Promoting) return;
    if (!request && on_withdrawal) {
      on_withdrawal();
    } else if (carry_out && harness.now().tick - taken_at_ >= 5s) {
      carry_out();
    }
  }

  Tick taken_at_{};
};

TEST(SiteSwitchCrashTest, ASwitchContinuesAfterACrashAtAnyWrite) {
  std::uint64_t write = 1;
  while (SiteOperationTest().switch_with_crash(write)) ++write;
  EXPECT_GT(write, 4U);
}

TEST_F(SiteOperationTest, ASwitchUsesAnIdThatTheAgentsHaveNotSeenAndNeedsNoParticularNode) {
  site().last_request = 7;
  carry_out = [&] {
    harness.power_off(3);
    become_replica();
  };
  EXPECT_EQ(error_of(operate(SiteSwitchParams{})), "");
  EXPECT_EQ(site().last_request, 8U);
  EXPECT_THAT(last().summary, HasSubstr("passed to lyra"));
}

TEST_F(SiteOperationTest, ASwitchIsRefusedUnlessBothSitesAreReady) {
  const SiteStatus ready = site();
  const std::vector<std::function<void(protocol::ReplicaReport&)>> faults{
      [](auto& report) { report.age.reset(); },
      [](auto& report) { report.age = 15s; },
      [](auto& report) { report.progress.state = FollowState::Stopped; },
      [](auto& report) { report.progress.delay = 1min; },
      [](auto& report) { report.progress.lag = 11s; },
      [](auto& report) { report.progress.differs = true; },
      [](auto& report) { report.series = "10.6"; },
      [](auto& report) { report.series = "11.8"; },  // The operator was not told of an upgrade.
      [&](auto&) { site().sequences = {"shop.numbers"}; },
      [&](auto&) { site().privileged_procedures = {"shop.book"}; },
      [&](auto&) { harness.power_off(3); }};
  for (const auto& fault : faults) {
    site() = ready;
    fault(site().replicas.front());
    EXPECT_EQ(reason_of(operate(SiteSwitchParams{})), Reason::SiteSwitchRefused);
  }
  EXPECT_EQ(requests_taken, 0);
}

TEST_F(SiteOperationTest, EachCommandNeedsItsRole) {
  for (const OperationParams& params :
       std::vector<OperationParams>{SitePromoteParams{1}, SiteConfirmParams{1},
                                    SiteStopParams{"700-7000-5"}, SiteResumeParams{}}) {
    EXPECT_EQ(reason_of(operate(params)), Reason::WrongSiteRole);
  }
  become_replica();
  EXPECT_EQ(reason_of(operate(SiteSwitchParams{})), Reason::WrongSiteRole);
  EXPECT_EQ(reason_of(operate(SitePromoteParams{.epoch = 1})), Reason::WrongSiteRole);
  harness.cluster.site.reset();
  EXPECT_EQ(reason_of(operate(SiteSwitchParams{})), Reason::WrongSiteRole);
}

TEST_F(SiteOperationTest, ASwitchFailsIfTheAgentsGiveUpOrNeverBegin) {
  carry_out = [&] { become_primary(); };
  for (const bool ignores : {false, true}) {
    ignores_requests = ignores;
    EXPECT_EQ(reason_of(operate(SiteSwitchParams{})), Reason::SiteRoleNotChanged);
    expect_ended(OperationState::Failed);
    EXPECT_THAT(last().summary, HasSubstr("still the primary"));
  }
}

TEST_F(SiteOperationTest, AForcedPromotionOfThePartnerIsNoHandover) {
  carry_out = [&] {
    become_replica();
    site().role = SiteRole::Superseded;
  };
  EXPECT_EQ(reason_of(operate(SiteSwitchParams{})), Reason::SiteRoleNotChanged);
  EXPECT_THAT(last().summary, HasSubstr("superseded"));
}

TEST_F(SiteOperationTest, AnAbortWaitsUntilTheSiteIsOpenAgain) {
  interrupt(SiteSwitchParams{});
  on_withdrawal = [&] { become_primary(); };
  EXPECT_EQ(error_of(abort_operation()), "");
  expect_ended(OperationState::Aborted);
  EXPECT_THAT(last().summary, HasSubstr("still the primary"));
}

TEST_F(SiteOperationTest, AnAbortSaysWhenItCameTooLate) {
  interrupt(SiteSwitchParams{});
  on_withdrawal = [&] { become_replica(); };
  abort_operation();
  expect_ended(OperationState::Aborted);
  EXPECT_THAT(last().summary, HasSubstr("passed to lyra"));
}

TEST_F(SiteOperationTest, AnAbortEndsEvenIfTheRoleNeverSettles) {
  interrupt(SiteSwitchParams{});
  abort_operation();
  expect_ended(OperationState::Aborted);
  EXPECT_THAT(last().summary, HasSubstr("may still finish"));
}

TEST_F(SiteOperationTest, ARepairWithdrawsTheRequest) {
  interrupt(SiteSwitchParams{});
  harness.kills_after_write = [&] { return facts().get(fact::kOperations).size() == 2; };
  operate(GiveDiskParams{node(1), "serial"});
  EXPECT_FALSE(facts().has(fact::kSiteRequest));
}

TEST_F(SiteOperationTest, ASwitchSucceedsEvenIfTheOldPrimaryDoesNotFollow) {
  carry_out = [&] {
    become_replica();
    site().progress->state = FollowState::SourceUnreachable;
  };
  EXPECT_EQ(error_of(operate(SiteSwitchParams{})), "");
  expect_ended(OperationState::Succeeded);
  EXPECT_THAT(last().summary, HasSubstr("does not follow"));
}

TEST_F(SiteOperationTest, ASwitchToANewerSeriesIsNotReversed) {
  site().replicas.front().series = "11.8";
  carry_out = [&] { become_replica(); };
  EXPECT_EQ(error_of(operate(SiteSwitchParams{.upgrades = true})), "");
  EXPECT_EQ(last().steps.size(), 1U);
  EXPECT_THAT(last().summary, HasSubstr("stays closed"));
}

TEST_F(SiteOperationTest, APromotionKeepsTheStopUntilItIsDoneAndReportsTheLastTransaction) {
  become_replica();
  ASSERT_TRUE(harness.ledger().put({{fact::kStopBefore, std::string("702-7001-43")}}));
  carry_out = [&] {
    EXPECT_TRUE(facts().has(fact::kStopBefore));
    finish_promotion();
  };
  EXPECT_EQ(error_of(operate(SitePromoteParams{.epoch = 2})), "");
  expect_ended(OperationState::Succeeded);
  EXPECT_FALSE(facts().has(fact::kStopBefore));
  EXPECT_THAT(last().summary, HasSubstr("from lyra is 702-7001-42"));
}

TEST_F(SiteOperationTest, APromotionSucceedsIfAMemberReportsItBeforeItIsConfirmed) {
  become_replica();
  carry_out = [&] {
    finish_promotion();
    site().role = SiteRole::Unconfirmed;
  };
  EXPECT_EQ(error_of(operate(SitePromoteParams{.epoch = 2})), "");
  EXPECT_THAT(last().summary, HasSubstr("from lyra is 702-7001-42"));
}

TEST_F(SiteOperationTest, APromotionFailsIfTheWriterStaysClosed) {
  become_replica();
  carry_out = [&] {
    finish_promotion();
    site().writable = false;
  };
  EXPECT_EQ(reason_of(operate(SitePromoteParams{.epoch = 2})), Reason::SiteNotOpened);
  expect_ended(OperationState::Failed);
}

TEST_F(SiteOperationTest, AConfirmationReplacesTheSwitchThatAnOutageHasInterrupted) {
  interrupt(SiteSwitchParams{});
  site().role = SiteRole::Unconfirmed;
  carry_out = [&] { become_primary(); };
  EXPECT_EQ(error_of(operate(SiteConfirmParams{.epoch = 1})), "");
  expect_ended(OperationState::Succeeded);
}

TEST_F(SiteOperationTest, AStopNeedsALaterGtidOfThePrimary) {
  become_replica();
  for (const char* gtid : {"702-7001-40", "700-7000-99", "703-7001-99", "704-7002-99", "0-1-99"})
    EXPECT_EQ(reason_of(operate(SiteStopParams{gtid})), Reason::CannotStopThere) << gtid;
  EXPECT_FALSE(facts().has(fact::kStopBefore));
}

TEST_F(SiteOperationTest, AStopLastsUntilTheReplicaIsResumed) {
  become_replica();
  harness.on_step = [&](Duration elapsed) {
    if (elapsed < 5min) return;
    site().progress->state = FollowState::Stopped;
    site().progress->position = "702-7001-49";
  };
  EXPECT_EQ(error_of(operate(SiteStopParams{"702-7001-50"})), "");
  EXPECT_THAT(last().summary, HasSubstr("stopped at 702-7001-49"));
  EXPECT_EQ(facts().get(fact::kStopBefore), "702-7001-50");

  EXPECT_EQ(reason_of(operate(SiteResumeParams{})), Reason::FollowerTimedOut);
  EXPECT_FALSE(facts().has(fact::kStopBefore));
  site().progress->state = FollowState::Following;
  EXPECT_EQ(error_of(operate(SiteResumeParams{})), "");
  EXPECT_EQ(facts().get(fact::kResumptions), 2U);
}

TEST_F(SiteOperationTest, AStopDoesNotWaitForATransactionThatHasNotHappened) {
  become_replica();
  site().progress->lag = 1s;
  EXPECT_EQ(error_of(operate(SiteStopParams{"702-7001-50"})), "");
  EXPECT_THAT(last().summary, HasSubstr("has not come yet"));
  EXPECT_TRUE(facts().has(fact::kStopBefore));
}

}  // namespace site_operation_test
}  // namespace skep::coordinator
