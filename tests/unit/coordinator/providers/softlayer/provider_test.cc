// The provider against the fake API: placement groups, price limits, and work without the API.

#include <gmock/gmock.h>

#include "common/files.h"
#include "coordinator/providers/registry.h"
#include "coordinator/providers/softlayer/softlayer.h"
#include "tests/fakes/softlayer/server.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator::softlayer_provider_test {

using testing::ElementsAre;
using testing::HasSubstr;

class SoftLayerProviderTest : public testing::Test {
 protected:
  void start(const std::string& settings = "", const FactUpdates& facts = {}) {
    api.fingerprint = lab::md5_fingerprint;
    ASSERT_TRUE(replace_file(directory / "key", "username = op\napi_key = secret\n"));
    const ParsedConfig parsed = parse_config(
        "skep.yaml",
        "cluster: vega\nprovider: softlayer\nnodes: [a, b, c, d, e, f, g]\nsoftlayer: {domain: "
        "example.com, datacenter: tor01, route_check: off, credentials: {file: " +
            directory / "key" + "}, endpoint: '" + server.base() + "'" + settings + "}");
    ASSERT_TRUE(parsed.errors.empty()) << parsed.errors.front().message;
    config = parsed.config;
    auto ledger = make_memory_ledger();
    ASSERT_TRUE(ledger->put(facts));
    provider.emplace(config, std::move(ledger), directory.path());
  }

  Result<Machine> order(std::size_t index) {
    const NodeConfig& node = config.nodes.at(index);
    ASSIGN_OR_RETURN(const auto approval, provider->approve(node, {.amount = 10'000}));
    return provider->order(node, approval);
  }

  std::vector<int> groups() {
    std::vector<int> all;
    server.locked([&] {
      for (const auto& guest : api.billed(SystemClock().now().tick))
        all.push_back(guest.order.value("placementGroupId", 0));
    });
    return all;
  }

  const test::TempDirectory directory;
  fakes::FakeSoftLayer api{"op", "secret"};
  lab::SoftLayerServer server{api, 0};
  Config config;
  std::optional<SoftLayerProvider> provider;
};

TEST_F(SoftLayerProviderTest, APlacementGroupTakesFiveGuests) {
  start();
  for (std::size_t i = 0; i < 7; ++i) ASSERT_TRUE(order(i));
  EXPECT_THAT(groups(), ElementsAre(1, 1, 1, 1, 1, 2, 2));
}

TEST_F(SoftLayerProviderTest, AClusterWithoutAGroupStaysWithout) {
  api.forbidden = {"getPlacementGroups"};
  start();
  ASSERT_TRUE(order(0));
  server.locked([&] { api.forbidden.clear(); });
  ASSERT_TRUE(order(1));
  EXPECT_THAT(groups(), ElementsAre(0, 0));
}

TEST_F(SoftLayerProviderTest, ARequiredGroupComesBeforeTheOrder) {
  api.forbidden = {"getAvailableRouters"};
  start(", placement_group: required");
  EXPECT_THAT(order(0).error().message, HasSubstr("permission"));
  EXPECT_THAT(groups(), ElementsAre());
}

TEST_F(SoftLayerProviderTest, ApprovesOnlyWithinTheLimit) {
  start();
  const NodeConfig& node = config.nodes.front();
  EXPECT_THAT(provider->approve(node, {.amount = 1, .text = "0.0001/hour"}).error().message,
              HasSubstr("max_price is 0.0001/hour"));
  EXPECT_FALSE(provider->approve(node, {.amount = 10'000'000, .hourly = false}));
}

TEST_F(SoftLayerProviderTest, AStandbyFindsTheGuestsWithoutTheApi) {
  start("",
        {{fact::kStandby, true}, {fact::kPrivateAddress.of(NodeId("b")), std::string("10.1.2.3")}});
  const auto machines = provider->describe(config.nodes).value();
  ASSERT_EQ(machines.size(), 1U);
  EXPECT_EQ(machines.front().ssh_address, "10.1.2.3");
  EXPECT_EQ(api.calls(), 0U);
}

}  // namespace skep::coordinator::softlayer_provider_test
