#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "common/reasons/policy.h"
#include "coordinator/model/keyring.h"
#include "coordinator/policy/security/revocation.h"
#include "coordinator/policy/security/rotation.h"
#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace rotate_test {

using testing::ElementsAre;
using testing::HasSubstr;

class RotateTest : public MembershipTest {
 protected:
  View rotate(RotationScope scope, bool finish = false) {
    return operate(RotateParams{scope, finish});
  }
  /// Returns the version and phase: "2 settled".
  std::string state_of(Credential kind) {
    const CredentialState state = credential_state(harness.ledger().facts(), kind);
    return std::to_string(state.version) + " " + std::string(protocol::to_string(state.phase));
  }
  std::string reminder(ReasonCode reason = Reason::RotationUnfinished) {
    const View view = harness.observe();
    const auto found = std::ranges::find(view.verdict.conditions, reason, &ActiveCondition::reason);
    return found == view.verdict.conditions.end() ? "" : found->message;
  }
};

TEST_F(RotateTest, GoesThroughEveryPhaseWithoutARestart) {
  scale_to(3);
  track([&] { return state_of(Credential::GossipKey) + ": " + members(); });
  EXPECT_EQ(error_of(rotate(RotationScope::Gossip)), "");
  EXPECT_THAT(history, ElementsAre("1 settled: sw1 sw2 sw3", "2 distribute: sw1 sw2 sw3",
                                   "2 activate: sw1 sw2 sw3", "2 retire: sw1 sw2 sw3",
                                   "2 settled: sw1 sw2 sw3"));
  EXPECT_EQ(state_of(Credential::GaleraCa), "1 settled");
}

TEST_F(RotateTest, AllRestartsEachMemberOnceAndKeepsTheClientCa) {
  scale_to(3);
  track([&] { return members(); });
  EXPECT_EQ(error_of(rotate(RotationScope::All)), "");
  std::erase(history, "sw1 sw2 sw3");
  EXPECT_THAT(history, ElementsAre("sw2 sw3", "sw1 sw3", "sw1 sw2"));
  for (const Credential kind : kStoredCredentials)
    EXPECT_EQ(state_of(kind), kind == Credential::ClientCa ? "1 settled" : "2 settled");
}

TEST_F(RotateTest, DockerGetsItsNewIdentityOnlyWhileTheMemberIsStopped) {
  scale_to(3);
  const auto identity = [&] {
    return *harness.agent(2).spec()->tls.find(protocol::TrustDomain::Engine);
  };
  const protocol::IdentitySpec original = identity();
  harness.on_step = [&, last = original](Duration) mutable {
    EXPECT_TRUE(std::exchange(last, identity()) == identity() ||
                !harness.agent(2).database.running);
  };
  EXPECT_EQ(error_of(rotate(RotationScope::Ca)), "");
  EXPECT_NE(identity().authorities, original.authorities);
}

TEST_F(RotateTest, AgentsThatAreGettingNewKeysAreNotAnOutage) {
  scale_to(3);
  harness.on_step = [&](Duration) {
    if (harness.ledger().facts().nodes_with(fact::kEnrollmentDue).empty()) return;
    const Verdict verdict = harness.current_view().verdict;
    for (const ActiveCondition& condition : verdict.conditions)
      EXPECT_NE(condition.reason, Reason::MembersMissing);
  };
  EXPECT_EQ(error_of(rotate(RotationScope::AgentKeys)), "");
}

TEST_F(RotateTest, RestartsTheOnlyMember) {
  scale_to(1);
  EXPECT_EQ(error_of(rotate(RotationScope::Certificates)), "");
  EXPECT_EQ(members(), "sw1");
}

TEST_F(RotateTest, RefusesWhileANodeIsOff) {
  scale_to(3);
  lose(node(3));
  EXPECT_EQ(reason_of(rotate(RotationScope::Gossip)), Reason::NodeUnreachable);
  EXPECT_EQ(state_of(Credential::GossipKey), "1 settled");
}

TEST_F(RotateTest, WaitsForALostNodeUntilItIsReplaced) {
  scale_to(3);
  at_step(StepKind::Distribute, [&] { harness.power_off(3); });
  EXPECT_EQ(reason_of(rotate(RotationScope::Passwords)), Reason::NodeUnreachable);
  EXPECT_EQ(state_of(Credential::Passwords), "2 distribute");
  EXPECT_EQ(error_of(operate(ReplaceParams{.nodes = {node(3)}})), "");
  EXPECT_EQ(error_of(rotate(RotationScope::Passwords)), "");
  EXPECT_EQ(state_of(Credential::Passwords), "2 settled");
  // The lost machine may have received version 2.
  EXPECT_EQ(state_of(Credential::ConsulTokens), "3 settled");
}

TEST_F(RotateTest, TheNextRotationFinishesAnAbortedOne) {
  scale_to(3);
  at_step(StepKind::Activate, [&] { harness.agent(2).fail(protocol::reconciler::kConsul); });
  EXPECT_THAT(error_of(rotate(RotationScope::Gossip)), HasSubstr("is blocked: sw2"));
  EXPECT_EQ(error_of(abort_operation()), "");
  EXPECT_THAT(reminder(), HasSubstr("`skep rotate gossip`"));
  harness.agent(2).repair(protocol::reconciler::kConsul);
  track([&] { return state_of(Credential::GossipKey); });
  EXPECT_EQ(error_of(rotate(RotationScope::Gossip)), "");
  EXPECT_THAT(history, ElementsAre("2 activate", "2 retire", "2 settled"));
  EXPECT_EQ(reminder(), "");
}

TEST_F(RotateTest, OnlyFinishSwitchesToTheNewClientCa) {
  scale_to(3);
  EXPECT_EQ(reason_of(rotate(RotationScope::ClientCa, true)), Reason::NothingToRotate);
  for (const auto scope : {RotationScope::ClientCa, RotationScope::ClientCa, RotationScope::All}) {
    EXPECT_EQ(error_of(rotate(scope)), "");
    EXPECT_EQ(state_of(Credential::ClientCa), "2 distribute");
  }
  EXPECT_THAT(reminder(), HasSubstr("--finish"));
  EXPECT_EQ(error_of(rotate(RotationScope::ClientCa, true)), "");
  EXPECT_EQ(state_of(Credential::ClientCa), "2 settled");
}

TEST_F(RotateTest, ARemovalReplacesTheTokens) {
  scale_to(4);
  EXPECT_EQ(error_of(scale_to(3, {node(4)})), "");
  EXPECT_EQ(state_of(Credential::ConsulTokens), "2 settled");
  EXPECT_GT(harness.agent(1).spec()->swarm.token_version, 0U);
}

TEST_F(RotateTest, RevocationWaitsForANodeThatIsOff) {
  scale_to(3);
  ASSERT_TRUE(harness.ledger().put({mark_tokens_exposed(read_cluster_state(harness.ledger()))}));
  harness.power_off(3);
  harness.run(WatchRequest{}, Duration(60'000));
  EXPECT_NE(reminder(Reason::TokensNotRevoked), "");
  EXPECT_EQ(error_of(harness.up()), "");
  EXPECT_EQ(reminder(Reason::TokensNotRevoked), "");
}

TEST(RotationTest, ARepeatedReportConfirmsNothing) {
  NodeState member;
  member.spec.sent.emplace();
  member.spec.assign.generation = 5;
  protocol::Report& report = member.reconcilers["consul"].report;
  report = {.generation = 4, .state = protocol::ReconcilerState::Ready};
  EXPECT_TRUE(find_unapplied_spec(member, "consul"));
  report.generation = 5;
  EXPECT_FALSE(find_unapplied_spec(member, "consul"));
  report.outdated = true;
  EXPECT_TRUE(find_unapplied_spec(member, "consul"));
}

}  // namespace rotate_test
}  // namespace skep::coordinator
