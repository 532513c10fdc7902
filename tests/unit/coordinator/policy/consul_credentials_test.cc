#include "coordinator/policy/security/consul_credentials.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace skep::coordinator {

TEST(ConsulTokensTest, OnlyServersReceiveManagementTokens) {
  protocol::ConsulAclSpec server{1, {}, Secret("old"), 2, Secret("new")};
  protocol::ConsulAclSpec client = server;
  restrict_consul_tokens(NodeId("sw2"), true, server);
  restrict_consul_tokens(NodeId("sw2-gen2"), false, client);
  EXPECT_EQ(server.management_token.reveal(), "old");
  EXPECT_TRUE(client.management_token.empty() && client.other_management_token.empty());
  EXPECT_NE(client.node_token.reveal(), server.node_token.reveal());
  EXPECT_THAT(client.node_token.reveal(),
              testing::MatchesRegex("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"));
}

}  // namespace skep::coordinator
