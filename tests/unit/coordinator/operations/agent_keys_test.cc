#include "common/reasons/commands.h"
#include "tests/fakes/coordinator/fake_credentials.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace agent_keys_test {

class AgentKeysTest : public MembershipTest {
 protected:
  void SetUp() override { ASSERT_EQ(error_of(harness.up()), ""); }
  View rotate() { return operate(RotateParams{RotationScope::AgentKeys}); }

  void expect_all_enrolled_with(std::uint64_t version) {
    const Facts& facts = harness.ledger().facts();
    EXPECT_EQ(credential_state(facts, Credential::CoordinatorKey).version, version);
    EXPECT_TRUE(facts.nodes_with(fact::kEnrollmentDue).empty());
    for (int i = 1; i <= 3; ++i) {
      EXPECT_EQ(harness.installer.enrollment(node(i)).coordinator_key,
                fake_material({Credential::CoordinatorKey, version}).public_part);
    }
  }
};

TEST_F(AgentKeysTest, SurvivesACrashAfterAnyWrite) {
  ASSERT_EQ(error_of(rotate()), "");
  expect_all_enrolled_with(2);
  for (std::uint64_t write = 1, last = harness.writes(); write <= last; ++write) {
    SCOPED_TRACE(write);
    harness.crash_after_write(write);
    ASSERT_EQ(error_of(rotate()), "");
    expect_all_enrolled_with(2 + write);
  }
}

TEST_F(AgentKeysTest, RaisesNoAlarm) {
  harness.on_step = [this](Duration) {
    if (harness.ledger().facts().nodes_with(fact::kEnrollmentDue).empty()) return;
    for (const ActiveCondition& condition : harness.current_view().verdict.conditions)
      EXPECT_EQ(condition.severity, Severity::Info) << condition.message;
  };
  EXPECT_EQ(error_of(rotate()), "");
}

TEST_F(AgentKeysTest, KeepsTheOldKeysIfSshDoesNotWork) {
  harness.installer.no_route(node(2));
  EXPECT_THAT(error_of(rotate()), testing::HasSubstr("cannot give sw2 new keys over SSH"));
  expect_all_enrolled_with(1);
}

TEST_F(AgentKeysTest, ServiceEnrollsANodeThatAnAbortLeftBehind) {
  harness.installer.fail(node(2), 1'000);
  EXPECT_EQ(reason_of(rotate()), Reason::HostUnreachable);
  abort_operation();
  harness.installer.fail(node(2), 0);
  harness.run(WatchRequest{}, Duration(10'000));
  expect_all_enrolled_with(2);
}

TEST(CredentialRevisionTest, RefusesALedgerThatMissedAnyPhase) {
  using enum RotationPhase;
  Facts facts;
  for (const RotationPhase phase : {Distribute, Activate, Retire, Settled}) {
    const std::uint64_t exported = credential_revision(facts);
    facts.apply({set_credential_state(Credential::GaleraCa, {2, phase})});
    const protocol::PersistentState agent{.credential_revision = credential_revision(facts)};
    EXPECT_FALSE(check_ledger_is_current(agent, 1, exported));
    EXPECT_TRUE(check_ledger_is_current(agent, 1, credential_revision(facts)));
  }
}

}  // namespace agent_keys_test
}  // namespace skep::coordinator
