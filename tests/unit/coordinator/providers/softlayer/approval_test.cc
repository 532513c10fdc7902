#include "coordinator/providers/softlayer/approval.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace skep::coordinator::softlayer {
namespace approval_test {

using testing::ElementsAre;
using testing::IsEmpty;

class ApprovalTest : public testing::Test {
 protected:
  ApprovalTest() {
    config.softlayer.domain = "example.com";
    for (const char* name : {"sw1", "sw2"}) {
      NodeConfig node;
      node.name = NodeId(name);
      node.guest.datacenter = "tor01";
      config.nodes.push_back(node);
      quote.nodes.push_back(node.name);
    }
    quote.recurring = 2'170;
    quote.currency = "USD";
    approved = current();
  }
  OrderApproval current() const { return make_approval(config, std::vector<Quote>{quote}); }
  std::set<NodeId> still_approved() const { return approved_nodes(approved, current()); }

  Config config;
  Quote quote;
  OrderApproval approved;
};

TEST_F(ApprovalTest, RemainsValidIfNothingChanged) {
  EXPECT_THAT(still_approved(), ElementsAre(NodeId("sw1"), NodeId("sw2")));
}

TEST_F(ApprovalTest, IsInvalidatedByAnyPriceChange) {
  quote.recurring += 1;
  EXPECT_THAT(still_approved(), IsEmpty());
  quote.recurring -= 1;
  quote.setup = 1;
  EXPECT_THAT(still_approved(), IsEmpty());
  quote.setup = 0;
  quote.currency = "CAD";
  EXPECT_THAT(still_approved(), IsEmpty());
  quote.currency = "USD";
  quote.hourly = false;
  EXPECT_THAT(still_approved(), IsEmpty());
}

TEST_F(ApprovalTest, IsInvalidatedOnlyForChangedOrders) {
  config.nodes[1].guest.disks_gb = {1000};
  EXPECT_THAT(still_approved(), ElementsAre(NodeId("sw1")));
  config.nodes[1].guest.disks_gb = {25};
  config.nodes[0].guest.nic_mbps = 1000;
  EXPECT_THAT(still_approved(), ElementsAre(NodeId("sw2")));
  config.softlayer.extra["dedicatedAccountHostOnlyFlag"] = "true";
  EXPECT_THAT(still_approved(), IsEmpty());
}

TEST_F(ApprovalTest, DoesNotCoverAddedNode) {
  config.nodes.push_back(config.nodes[0]);
  config.nodes.back().name = NodeId("sw3");
  quote.nodes.emplace_back("sw3");
  EXPECT_THAT(still_approved(), ElementsAre(NodeId("sw1"), NodeId("sw2")));
}

TEST_F(ApprovalTest, EmptyApprovalCoversNothing) {
  EXPECT_THAT(approved_nodes({}, current()), IsEmpty());
}

}  // namespace approval_test
}  // namespace skep::coordinator::softlayer
