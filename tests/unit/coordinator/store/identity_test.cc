#include "coordinator/store/identity.h"

#include <gmock/gmock.h>

namespace skep::coordinator {
namespace identity_test {

TEST(IdentityTest, CreatesIdentityOnceAndRejectsPartialOne) {
  SystemRandom random;
  const auto ledger = make_memory_ledger();
  const auto created = load_or_create_identity(*ledger, random);
  ASSERT_TRUE(created);
  EXPECT_EQ(created->cluster.value.size(), 16U);
  EXPECT_EQ(load_or_create_identity(*ledger, random)->instance, created->instance);

  const auto broken = make_memory_ledger();
  ASSERT_TRUE(broken->put({{fact::kClusterId, ClusterId("x")}}));
  EXPECT_EQ(load_or_create_identity(*broken, random).error().code, Code::Corrupt);
}

}  // namespace identity_test
}  // namespace skep::coordinator
