#include "coordinator/providers/softlayer/order.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/explanation.h"
#include "common/reasons/providers.h"

namespace skep::coordinator::softlayer {
namespace order_test {

using testing::HasSubstr;

std::string printed(const Decision& decision) {
  return full_text(decision.message, decision.explanation);
}

const Nonce kNonce(std::string(32, 'a'));
const Nonce kOther(std::string(32, 'b'));
constexpr Duration kMinute{60'000};

Guest guest(GuestId id, const Nonce& nonce) {
  Guest item{
      .id = id, .hostname = "sw1", .domain = "example.com", .provisioned = true, .running = true};
  item.public_address = "169.50.1.2";
  item.private_address = "10.0.0.2";
  item.billed = true;
  item.user_data = *add_marker({.cluster = "vega", .node = NodeId("sw1"), .nonce = nonce}, "");
  return item;
}

class OrderTest : public testing::Test {
 protected:
  OrderTest() {
    facts.cluster = "vega";
    facts.node = NodeId("sw1");
    facts.domain = "example.com";
    facts.listed = true;
  }
  void bought(GuestId id) {
    facts.purchase =
        Purchase{.node = facts.node, .nonce = kNonce, .state = PurchaseState::Active, .guest = id};
  }
  void unknown(Duration age) {
    facts.purchase = Purchase{.node = facts.node, .nonce = kNonce, .state = PurchaseState::Unknown};
    facts.age = age;
    facts.polls = 2;
  }

  OrderFacts facts;
};

TEST_F(OrderTest, PollsBeforeOrdering) {
  facts.listed = false;
  EXPECT_EQ(decide(facts).step, OrderStep::Refresh);
  facts.listed = true;
  EXPECT_EQ(decide(facts).step, OrderStep::Buy);
}

TEST_F(OrderTest, BlocksOnForeignGuestWithSameName) {
  Guest foreign = guest(5, kOther);
  foreign.user_data = "";
  facts.candidates = {foreign};
  const Decision decision = decide(facts);
  EXPECT_EQ(decision.step, OrderStep::Blocked);
  EXPECT_EQ(decision.reason, Reason::MachineNameConflict);
}

TEST_F(OrderTest, DoesNotAssumeGuestWithUnreadableMarkerIsForeign) {
  Guest unread = guest(5, kOther);
  unread.user_data.reset();
  facts.candidates = {unread};
  const Decision decision = decide(facts);
  EXPECT_EQ(decision.step, OrderStep::Blocked);
  EXPECT_EQ(decision.reason, Reason::MachineOwnerUnknown);
}

TEST_F(OrderTest, BlocksOnMarkedGuestMissingFromLedger) {
  facts.candidates = {guest(5, kOther)};
  EXPECT_THAT(printed(decide(facts)), HasSubstr("skep state adopt"));
  EXPECT_EQ(decide(facts).step, OrderStep::Blocked);
}

TEST_F(OrderTest, IgnoresCancelledGuestUnlessStillBilled) {
  facts.candidates = {guest(5, kOther)};
  facts.cancelled = {5};
  EXPECT_EQ(decide(facts).step, OrderStep::Blocked);
  facts.candidates[0].billed.reset();
  EXPECT_EQ(decide(facts).step, OrderStep::Buy);
}

TEST_F(OrderTest, AdoptsGuestOnlyByNonce) {
  unknown(kMinute);
  facts.candidates = {guest(5, kOther)};
  EXPECT_EQ(decide(facts).step, OrderStep::Wait);
  facts.candidates.push_back(guest(6, kNonce));
  EXPECT_EQ(decide(facts).step, OrderStep::Adopt);
  EXPECT_EQ(decide(facts).guest.id, 6);
}

TEST_F(OrderTest, ReportsEvidenceForUnknownOutcome) {
  unknown(6 * kMinute);
  facts.pending_orders = {"order 17 for sw1.example.com is awaiting approval"};
  Guest unreadable = guest(5, kOther);
  unreadable.user_data.reset();
  facts.candidates = {unreadable};
  const Decision decision = decide(facts);
  EXPECT_EQ(decision.step, OrderStep::Blocked);
  EXPECT_THAT(printed(decision), HasSubstr("order 17"));
  EXPECT_THAT(printed(decision), HasSubstr("guest 5"));
  EXPECT_THAT(printed(decision), HasSubstr("cannot be read"));
  EXPECT_THAT(printed(decision), HasSubstr("skep machine settle sw1"));
}

TEST_F(OrderTest, PollsTwiceBeforeReportingUnknownOutcome) {
  unknown(6 * kMinute);
  facts.polls = 1;
  EXPECT_EQ(decide(facts).step, OrderStep::Wait);
}

TEST_F(OrderTest, BlocksOnDuplicateGuests) {
  unknown(kMinute);
  facts.candidates = {guest(5, kNonce), guest(6, kNonce)};
  const Decision decision = decide(facts);
  EXPECT_EQ(decision.step, OrderStep::Blocked);
  EXPECT_THAT(printed(decision), HasSubstr("guest 5"));
  EXPECT_THAT(printed(decision), HasSubstr("--surplus"));
  bought(5);
  ASSERT_EQ(duplicate_guests(facts).size(), 1U);
  EXPECT_EQ(duplicate_guests(facts)[0].id, 6);
}

TEST_F(OrderTest, IsReadyAfterTwoIdlePollsWithAddresses) {
  bought(5);
  facts.candidates = {guest(5, kNonce)};
  facts.idle_polls = 1;
  EXPECT_EQ(decide(facts).step, OrderStep::Wait);
  facts.idle_polls = 2;
  EXPECT_EQ(decide(facts).step, OrderStep::Ready);
  facts.candidates[0].public_address.clear();
  EXPECT_THAT(printed(decide(facts)), HasSubstr("waiting for IP addresses"));
  facts.private_only = true;
  EXPECT_EQ(decide(facts).step, OrderStep::Ready);
  facts.candidates[0].transaction = "SERVICE_SETUP";
  EXPECT_THAT(printed(decide(facts)), HasSubstr("SERVICE_SETUP"));
}

TEST_F(OrderTest, ReportsStuckTransactionAfterTimeout) {
  bought(5);
  facts.candidates = {guest(5, kNonce)};
  facts.candidates[0].transaction = "CLOUD_PROVISION_SETUP";
  facts.age = kProvisioningTimeout + kMinute;
  const Decision decision = decide(facts);
  EXPECT_EQ(decision.step, OrderStep::Blocked);
  EXPECT_THAT(printed(decision), HasSubstr("CLOUD_PROVISION_SETUP, 1:31:00 after its order"));
}

TEST_F(OrderTest, ToleratesRebootAndPowersOnHaltedGuest) {
  bought(5);
  facts.purchase->ready = true;
  facts.candidates = {guest(5, kNonce)};
  facts.candidates[0].transaction = "REBOOT";
  EXPECT_EQ(decide(facts).step, OrderStep::Ready);
  facts.candidates[0].transaction.clear();
  facts.candidates[0].running = false;
  facts.candidates[0].halted = true;
  EXPECT_EQ(decide(facts).step, OrderStep::PowerOn);
  facts.downtime = kPowerOnTimeout + kMinute;
  EXPECT_EQ(decide(facts).step, OrderStep::Blocked);
  EXPECT_THAT(printed(decide(facts)), HasSubstr("guest 5: powered off for 16:00"));
}

// `recover --missing` relies on the provider's report that a machine is off.
TEST_F(OrderTest, CountsOnlyHaltedOrMissingGuestAsOff) {
  bought(5);
  facts.purchase->ready = true;
  EXPECT_TRUE(may_run(facts));
  facts.exists = false;
  EXPECT_FALSE(may_run(facts));
  facts.candidates = {guest(5, kNonce)};
  facts.candidates[0].running = false;
  EXPECT_TRUE(may_run(facts));
  facts.candidates[0].halted = true;
  EXPECT_FALSE(may_run(facts));
}

TEST_F(OrderTest, ReportsMissingGuestWithoutReplacingIt) {
  bought(5);
  EXPECT_EQ(decide(facts).step, OrderStep::Wait);
  facts.age = kListingTimeout + kMinute;
  EXPECT_EQ(decide(facts).step, OrderStep::FetchGuest);
  facts.exists = false;
  EXPECT_EQ(decide(facts).step, OrderStep::Blocked);
  EXPECT_THAT(printed(decide(facts)), HasSubstr("will not replace it automatically"));
  EXPECT_THAT(printed(decide(facts)), HasSubstr("the credentials are for another account"));
}

}  // namespace order_test
}  // namespace skep::coordinator::softlayer
