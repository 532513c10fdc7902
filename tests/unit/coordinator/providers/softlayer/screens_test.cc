// What an operator sees before money is spent, from the simulated service's own answers.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "coordinator/cli/render/guests.h"
#include "coordinator/cli/render/plan.h"
#include "coordinator/cli/render/trouble.h"
#include "coordinator/providers/softlayer/price.h"
#include "coordinator/providers/softlayer/provisioner.h"
#include "coordinator/providers/softlayer/sold.h"
#include "tests/sim/orders/faulty_transport.h"
#include "tests/support/golden.h"

namespace skep::coordinator::softlayer {
namespace screens_test {

constexpr Style kPlain{.colour = false, .width = 100};

constexpr const char* kTwoShapes = R"(cluster: vega
provider: softlayer
nodes:
  - sw1
  - sw2
  - {name: sw3, cores: 4, memory: 8GiB, billing: monthly}
softlayer:
  credentials: {environment: true}
  domain: example.com
  datacenter: tor01
  disks: [100GB]
  public_vlan: 1111111
  private_vlan: 2222222
)";

constexpr const char* kNotSold = R"(cluster: vega
provider: softlayer
nodes:
  - sw1
  - {name: sw2, flavor: B1_2X4X26}
  - {name: sw3, cores: 3, memory: 7GiB}
softlayer:
  credentials: {environment: true}
  domain: example.com
  datacenter: tor1
  os: CENTOS_LATEST_65
  boot_disk: 26GB
  disks: [25GB, 27GB]
  nic_mbps: 99
  public_vlan: 2222222
  private_vlan: 99
)";

class SoftLayerScreens : public testing::Test {
 protected:
  SoftLayerScreens() { account.bearer = "token"; }

  Config config_of(const std::string& text) {
    Parsed parsed = parse_config("vega.yaml", text);
    EXPECT_THAT(parsed.faults, testing::IsEmpty()) << faults_text("vega.yaml", parsed.faults);
    return std::move(parsed.config);
  }
  std::vector<Quote> quotes_of(const Config& config) {
    std::vector<NodeId> nodes;
    for (const NodeConfig& node : config.nodes) nodes.push_back(node.name);
    const auto quotes = ask_prices(service, config, nodes);
    EXPECT_TRUE(quotes) << (quotes ? "" : quotes.error().message);
    return quotes ? *quotes : std::vector<Quote>{};
  }

  SeededRandom random{1};
  sim::orders::SimClock clock;
  sim::orders::Fuse fuse;
  fakes::FakeSoftLayer account{"", ""};
  sim::orders::Street street{account, clock, fuse};
  Service service{street,
                  {.clock = clock, .random = random, .pause = [](Duration) {}},
                  []() -> Result<Credentials> {
                    return Credentials{.user = "u", .key = Secret("k"), .by_token = true};
                  }};
};

TEST_F(SoftLayerScreens, PricesStandInThePlanAndAboveTheQuestion) {
  const Config config = config_of(kTwoShapes);
  const std::vector<PlanLine> lines = plan_lines("vega.yaml", quotes_of(config));
  View view{.cluster = "vega", .provider = "softlayer"};
  for (const NodeConfig& node : config.nodes) view.nodes.push_back({.name = node.name});
  view.plan = lines;
  golden::expect("plan_softlayer.txt", plan_text(view, kPlain));
  golden::expect("up_price.txt", order_question(lines, kPlain) + "\n");
}

TEST_F(SoftLayerScreens, WhatIsNotSoldIsNamedByItsLine) {
  const Config config = config_of(kNotSold);
  const Answer options = service.call(get_options());
  const Answer vlans = service.call(list_vlans(vlans_of(config)));
  ASSERT_TRUE(options.well() && vlans.well());
  golden::expect("faults_softlayer.txt",
                 faults_text("vega.yaml", not_sold(config, options.value, vlans.value)));
}

// Whoever is told at once that nothing is found says that it was not bought, and buys another.
TEST_F(SoftLayerScreens, NobodyIsAskedAfterAnOrderThatTimedOutBeforeItWasLookedForLongEnough) {
  const Config config = sim::orders::config_of(1);
  const NodeId node = config.nodes.front().name;
  const auto ledger = make_memory_ledger();
  Shop shop(config, *ledger, service, {.clock = clock, .random = random, .pause = {}});
  shop.outfit({.user_data = "", .keys = {}, .may_order = true});
  street.takes = [](const Request& request) {
    return request.kind == Kind::Order ? 2 * kOrderDeadline : Duration{1'000};
  };
  account.fate = [](const fakes::Ask& ask) {
    return ask.target.find("createObject") == std::string::npos ? fakes::Fate::Well
                                                                : fakes::Fate::LostBefore;
  };
  ASSERT_TRUE(shop.order(node));
  const auto step_after = [&](Duration time) {
    clock.pass(time);
    const auto standing = shop.order(node);
    EXPECT_TRUE(standing) << (standing ? "" : standing.error().message);
    return standing ? standing->step : Step::Look;
  };
  for (std::uint32_t i = 0; i <= kUnknownLooks; ++i) EXPECT_EQ(step_after(kLookMost), Step::Wait);
  EXPECT_EQ(step_after(kUnknownLooked), Step::Stop);
}

}  // namespace screens_test
}  // namespace skep::coordinator::softlayer
