#include "coordinator/providers/softlayer/response.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/json.h"
#include "common/random.h"
#include "coordinator/providers/softlayer/api_client.h"

namespace skep::coordinator::softlayer {
namespace response_test {

using testing::HasSubstr;

HttpReply reply(int status, std::string body) {
  return {.delivery = Delivery::Answered, .status = status, .body = std::move(body)};
}

ApiStatus classify(int status, const std::string& code, const std::string& message) {
  return parse_response(
             reply(status, R"({"error": ")" + message + R"(", "code": ")" + code + R"("})"))
      .status;
}

TEST(ResponseTest, ParsesSuccess) {
  const ApiResponse response = parse_response(reply(201, R"({"id": 7})"));
  ASSERT_TRUE(response.ok());
  EXPECT_EQ(json_int(response.value, "id"), 7);
  EXPECT_TRUE(parse_response(reply(200, "true")).ok());
  EXPECT_TRUE(parse_response(reply(200, "[]")).ok());
}

TEST(ResponseTest, DetectsErrorsWithStatus200) {
  EXPECT_EQ(parse_response(reply(200, "")).status, ApiStatus::Indeterminate);
  EXPECT_EQ(classify(200, "SoftLayer_Exception_Public", "Internal Error"),
            ApiStatus::Indeterminate);
  EXPECT_EQ(classify(200, "SoftLayer_Exception_ObjectNotFound", "x"), ApiStatus::Indeterminate);
}

TEST(ResponseTest, ClassifiesByCodeAndMessage) {
  struct Case {
    int status;
    const char* code;
    const char* message;
    ApiStatus expected;
  };
  const Case cases[] = {
      {500, "SoftLayer_Exception_WebService_RateLimitExceeded", "x", ApiStatus::RateLimited},
      {500, "SoftLayer_Exception_Public", "Rate limit of 50 requests", ApiStatus::RateLimited},
      {500, "SoftLayer_Exception_Account_Authentication_AccessTokenValidation", "x",
       ApiStatus::TokenExpired},
      {500, "SoftLayer_Exception_Public", "Failed to exchange token", ApiStatus::Unauthorized},
      {401, "SoftLayer_Exception_Public", "Invalid API token.", ApiStatus::Unauthorized},
      {404, "SoftLayer_Exception_ObjectNotFound", "Unable to find object", ApiStatus::NotFound},
      {404, "SoftLayer_Exception_Public", "Unable to find object with id of '7'.",
       ApiStatus::NotFound},
      {404, "SoftLayer_Exception_Public", "Service does not exist", ApiStatus::Rejected},
      {404, "SoftLayer_Exception_Public", "x", ApiStatus::Indeterminate},
      {500, "SoftLayer_Exception_MissingCreationProperty", "x", ApiStatus::Rejected},
      {500, "SoftLayer_Exception_Public", "Invalid value provided for 'datacenter.name'.",
       ApiStatus::Rejected},
      {500, "SoftLayer_Exception_NotFound", "Unable to find price", ApiStatus::Rejected},
      {500, "SoftLayer_Exception_Order_InvalidLocation", "x", ApiStatus::Rejected},
      {500, "SoftLayer_Exception_Virtual_Host_Pool_InsufficientCapacity", "x", ApiStatus::Rejected},
      {500, "SoftLayer_Exception_Public", "Internal Error", ApiStatus::Indeterminate},
      {500, "", "Internal Error", ApiStatus::Indeterminate},
      {500, "SoftLayer_Exception_Order_Something", "x", ApiStatus::Indeterminate},
      {503, "", "x", ApiStatus::Indeterminate},
  };
  for (const Case& item : cases) {
    EXPECT_EQ(classify(item.status, item.code, item.message), item.expected)
        << item.code << item.message;
  }
}

TEST(ResponseTest, HandlesProxyErrorPages) {
  const ApiResponse page = parse_response(reply(502, "<html>Bad\nGateway</html>"));
  EXPECT_EQ(page.status, ApiStatus::Indeterminate);
  EXPECT_THAT(page.message, HasSubstr("<html>Bad Gateway"));
  EXPECT_EQ(parse_response(reply(401, "<html>")).status, ApiStatus::Unauthorized);
  EXPECT_EQ(parse_response(reply(429, "slow down")).status, ApiStatus::RateLimited);
  EXPECT_LT(parse_response(reply(200, std::string(5'000, 'x'))).message.size(), 400U);
}

TEST(ResponseTest, OnlyUnsentOrRejectedRequestsHadNoEffect) {
  EXPECT_EQ(parse_response({.delivery = Delivery::NotSent}).status, ApiStatus::NotSent);
  EXPECT_EQ(parse_response({.delivery = Delivery::MaybeSent}).status, ApiStatus::Indeterminate);
  EXPECT_FALSE(had_no_effect(ApiStatus::Indeterminate));
  EXPECT_FALSE(had_no_effect(ApiStatus::Ok));
  for (const ApiStatus item : {ApiStatus::NotSent, ApiStatus::RateLimited, ApiStatus::TokenExpired,
                               ApiStatus::NoCredentials, ApiStatus::Unauthorized,
                               ApiStatus::NotFound, ApiStatus::Forbidden, ApiStatus::Rejected}) {
    EXPECT_TRUE(had_no_effect(item));
  }
}

/// Answers every request with "object not found".
class NotFoundClient : public HttpClient {
 public:
  HttpReply send(const Request&, const Login&) override {
    return reply(404, R"({"error": "Unable to find object with id of '7'.",
                          "code": "SoftLayer_Exception_ObjectNotFound"})");
  }
};

TEST(ResponseTest, TreatsNotFoundAsIndeterminateForOrders) {
  NotFoundClient client;
  const SystemClock clock;
  SeededRandom random(1);
  ApiClient service(
      client, {.clock = clock, .random = random, .sleep = [](Duration) {}},
      []() -> Result<Credentials> { return Credentials{.user = "skep", .key = Secret("key")}; });
  const GuestOrder order{.node = NodeId("sw1"), .shape = {}, .domain = "example.com"};
  EXPECT_EQ(service.call(create_guest(order)).status, ApiStatus::Indeterminate);
  EXPECT_EQ(service.call(get_guest(7)).status, ApiStatus::NotFound);
}

TEST(ResponseTest, ErrorIncludesActionAndApiMessage) {
  const ApiResponse denied = parse_response(reply(401, R"({"error": "Invalid API token."})"));
  EXPECT_EQ(to_error(denied, "order sw1").code, Code::Denied);
  EXPECT_THAT(
      full_text(to_error(denied, "order sw1")),
      HasSubstr("cannot order sw1: SoftLayer rejected the credentials: Invalid API token."));
  const ApiResponse unlinked =
      parse_response(reply(500, R"({"error": "Failed to exchange token"})"));
  EXPECT_EQ(to_error(unlinked, "fetch the catalog").code, Code::Denied);
  EXPECT_THAT(to_error(unlinked, "fetch the catalog").message,
              HasSubstr("linked to a valid IBMid"));
  EXPECT_EQ(to_error(parse_response({.delivery = Delivery::NotSent}), "x").code, Code::Unavailable);
}

}  // namespace response_test
}  // namespace skep::coordinator::softlayer
