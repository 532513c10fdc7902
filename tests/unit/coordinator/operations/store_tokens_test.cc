#include "tests/unit/coordinator/operations/membership_fixture.h"

namespace skep::coordinator {
namespace store_tokens_test {

class StoreTokensTest : public MembershipTest {
 protected:
  StoreTokensTest() { harness.config().swarm = protocol::SwarmKind::Classic; }
  protocol::StoreSpec store(int number) { return harness.agent(number).spec()->consul.store; }
};

TEST_F(StoreTokensTest, ChangeOnlyTogetherWithTheEngineCertificate) {
  scale_to(3);
  track([&] {
    return store(2).token.reveal() +
           harness.agent(2).spec()->tls.find(protocol::TrustDomain::Engine)->certificate;
  });
  const std::string original = store(2).token.reveal();
  EXPECT_FALSE(operate(RotateParams{RotationScope::Passwords}).error);
  EXPECT_EQ(history.size(), 1U);
  EXPECT_FALSE(operate(RotateParams{RotationScope::All}).error);
  std::erase(history, original);  // While the new key awaits its certificate.
  EXPECT_EQ(history.size(), 2U);
  EXPECT_NE(store(2).token.reveal(), original);
  EXPECT_TRUE(store(2).token == protocol::consul_token(store(1).secret, "sw2"));
  EXPECT_EQ(store(1).oldest_version, 2U);
}

TEST_F(StoreTokensTest, AConsulClientKnowsOnlyItsOwn) {
  harness.config().max_servers = 3;
  scale_to(4);
  ASSERT_FALSE(harness.agent(4).spec()->self().consul_server);
  EXPECT_TRUE(store(4).secret.empty());
  EXPECT_TRUE(store(4).token == protocol::consul_token(store(1).secret, "sw4"));
}

TEST_F(StoreTokensTest, DoNotExistWithoutAcls) {
  harness.config().security.consul_acls = false;
  scale_to(1);
  EXPECT_TRUE(store(1) == protocol::StoreSpec{.enabled = true});
}

}  // namespace store_tokens_test
}  // namespace skep::coordinator
