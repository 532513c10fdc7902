#include "coordinator/providers/softlayer/request.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/json.h"
#include "coordinator/providers/softlayer/api_client.h"
#include "coordinator/providers/softlayer/credentials.h"
#include "coordinator/providers/softlayer/keys.h"
#include "coordinator/providers/softlayer/price.h"

namespace skep::coordinator::softlayer {
namespace request_test {

using testing::HasSubstr;
using testing::Not;

GuestOrder sample_order() {
  GuestOrder item{
      .node = NodeId("sw1"), .shape = {}, .domain = "example.com", .user_data = "#cloud-config\n"};
  item.shape.datacenter = "tor01";
  item.shape.disks_gb = {25, 100};
  item.keys = {17};
  return item;
}

TEST(RequestTest, EncodesMaskAndFilter) {
  const std::vector<NodeId> names{NodeId("sw1"), NodeId("sw2")};
  const Request request = list_guests("example.com", names, 98);
  const std::string address = request_url("https://x/rest/v3.1/", request);
  EXPECT_THAT(
      address,
      testing::StartsWith(
          "https://x/rest/v3.1/SoftLayer_Account/getVirtualGuests.json?objectMask=mask%5Bid"));
  EXPECT_THAT(address, Not(HasSubstr("\"")));
  EXPECT_THAT(address, HasSubstr("resultLimit=98%2C50"));
  const auto filter = parse_json(request.query[1].second);
  ASSERT_TRUE(filter);
  const Json& guests = json_at(*filter, "virtualGuests");
  EXPECT_EQ(json_string(guests, "domain.operation"), "example.com");
  EXPECT_EQ(json_array(guests, "hostname.options").at(0).at("value").at(1), "sw2");
  EXPECT_EQ(json_string(guests, "id.operation"), "orderBy");
}

TEST(RequestTest, OrderContainsAllSettings) {
  GuestOrder item = sample_order();
  item.shape.public_vlan = 1111111;
  item.shape.private_vlan = 2222222;
  item.extra["supplementalCreateObjectOptions.bootMode"] = "\"HVM\"";
  const Json order = order_template(item);
  EXPECT_EQ(json_string(order, "hostname"), "sw1");
  EXPECT_EQ(json_int(order, "startCpus"), 2);
  EXPECT_EQ(json_int(order, "maxMemory"), 4096);
  EXPECT_EQ(json_array(order, "blockDevices").at(1).at("device"), "2");
  EXPECT_EQ(json_array(order, "blockDevices").at(2).at("diskImage").at("capacity"), 100);
  EXPECT_EQ(json_int(order, "primaryBackendNetworkComponent.networkVlan.id"), 2222222);
  EXPECT_EQ(json_array(order, "sshKeys").at(0).at("id"), 17);
  EXPECT_EQ(json_array(order, "userData").at(0).at("value"), "#cloud-config\n");
  const Json& more = json_at(order, "supplementalCreateObjectOptions");
  EXPECT_TRUE(json_bool(more, "immediateApprovalOnlyFlag"));
  EXPECT_EQ(json_string(more, "bootMode"), "HVM");
  EXPECT_EQ(create_guest(item).kind, RequestKind::Order);
  EXPECT_NE(generate_template(item).kind, RequestKind::Order);
}

TEST(RequestTest, FlavorReplacesCoresAndBootDisk) {
  GuestOrder item = sample_order();
  item.shape.flavor = "B1_1X2X25";
  const Json order = order_template(item);
  EXPECT_TRUE(json_at(order, "startCpus").is_null());
  EXPECT_EQ(json_array(order, "blockDevices").at(0).at("device"), "2");
  EXPECT_EQ(json_string(order, "supplementalCreateObjectOptions.flavorKeyName"), "B1_1X2X25");
}

TEST(RateLimiterTest, AllowsBurstThenPacesCalls) {
  RateLimiter budget;
  const Tick now{Duration{1'000'000}};
  for (std::uint32_t i = 0; i < kMaxBurst; ++i) EXPECT_EQ(budget.reserve(now), Duration{0}) << i;
  EXPECT_EQ(budget.reserve(now), Duration{50});
  EXPECT_EQ(budget.reserve(now), Duration{100});
  budget.on_rate_limited(now);
  EXPECT_GE(budget.reserve(now), kFirstRetryDelay);
}

TEST(PriceTest, ParsesAllMoneyFormats) {
  for (const auto& [text, units] : std::vector<std::pair<const char*, Money>>{{"\".217\"", 2170},
                                                                              {"\"0\"", 0},
                                                                              {"17.5", 175'000},
                                                                              {"\"17.5\"", 175'000},
                                                                              {"3", 30'000},
                                                                              {"\".02\"", 200}}) {
    const auto read = parse_money(*parse_json(text));
    ASSERT_TRUE(read) << text;
    EXPECT_EQ(*read, units) << text;
  }
  for (const char* text :
       {"null", "true", "\"\"", "\"-1\"", "\"1.2.3\"", "\"x\"", "[]", "\"99999999999\""}) {
    EXPECT_FALSE(parse_money(*parse_json(text))) << text;
  }
  EXPECT_EQ(format_money(2170), "0.217");
  EXPECT_EQ(format_money(125'000), "12.50");
}

TEST(PriceTest, UsesTotalsInsteadOfItemPrices) {
  const auto quote = parse_quote(
      *parse_json(
          R"({"postTaxRecurringHourly": ".25", "postTaxSetup": "1", "currencyShortName": "USD",
                     "prices": [{"hourlyRecurringFee": ".1"}]})"),
      true);
  ASSERT_TRUE(quote);
  Quote two = *quote;
  two.nodes = {NodeId("sw1"), NodeId("sw2")};
  EXPECT_EQ(describe(two), "0.25 USD an hour each, 0.50 in total, 1.00 setup fee per guest");
  EXPECT_FALSE(parse_quote(*parse_json("{}"), false));
}

TEST(CredentialsTest, ParsesSlcliFormat) {
  const auto read = parse_credentials("[softlayer]\nusername = SL1_a@b.c\napi_key = 'k=1'\n", "f");
  ASSERT_TRUE(read);
  EXPECT_EQ(read->user, "SL1_a@b.c");
  EXPECT_EQ(read->key.reveal(), "k=1");
  EXPECT_FALSE(read->uses_iam);
  const auto iam = parse_credentials("iam_api_key = abc", "f");
  ASSERT_TRUE(iam);
  EXPECT_TRUE(iam->uses_iam);
}

TEST(CredentialsTest, DoesNotQuoteInvalidInput) {
  for (const char* text :
       {"", "username = u", "api_key = PLANTED", "username = u:v\napi_key = PLANTED",
        "username = u\napi_key = PLAN\tTED"}) {
    const auto read = parse_credentials(text, "file");
    ASSERT_FALSE(read) << text;
    EXPECT_EQ(read.error().code, Code::Denied);
    EXPECT_THAT(read.error().message, Not(HasSubstr("PLAN")));
  }
}

TEST(CredentialsTest, ParsesTokenAndClassifiesFailures) {
  const Tick now{Duration{1'000}};
  HttpReply reply{.delivery = Delivery::Answered,
                  .status = 200,
                  .body = R"({"access_token": "t", "refresh_token": "r", "expires_in": 3600})"};
  const auto token = parse_token(reply, now);
  ASSERT_TRUE(token);
  EXPECT_EQ(token->expires_at, now + Duration{3'600'000});
  reply.status = 400;
  EXPECT_EQ(parse_token(reply, now).error().code, Code::Denied);
  reply.status = 503;
  EXPECT_EQ(parse_token(reply, now).error().code, Code::Unavailable);
}

TEST(KeysTest, ParsesFingerprint) {
  const auto read =
      parse_fingerprint("256 MD5:5e:a2:5e:37:a8:4f:15:f2:5d:a2:f7:69:e8:f2:ab:5c op (ED25519)\n");
  ASSERT_TRUE(read);
  EXPECT_EQ(*read, "5e:a2:5e:37:a8:4f:15:f2:5d:a2:f7:69:e8:f2:ab:5c");
  EXPECT_FALSE(parse_fingerprint("256 SHA256:abc op"));
}

}  // namespace request_test
}  // namespace skep::coordinator::softlayer
