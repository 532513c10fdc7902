// Tests for what the operator sees before money is spent, using the fake API's responses.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "coordinator/providers/registry.h"
#include "coordinator/providers/softlayer/catalog.h"
#include "coordinator/providers/softlayer/price.h"
#include "coordinator/providers/softlayer/provisioner.h"
#include "coordinator/render/changes/guests.h"
#include "coordinator/render/changes/plan.h"
#include "coordinator/render/errors.h"
#include "tests/sim/orders/faulty_transport.h"
#include "tests/support/golden.h"

namespace skep::coordinator::softlayer {
namespace screens_test {

constexpr Style kPlain{.color = false, .width = 100};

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

constexpr const char* kUnavailable = R"(cluster: vega
provider: softlayer
nodes:
  - sw1
  - {name: sw2, flavor: B1_2X4X26}
  - {name: sw3, cores: 3, memory: 7GiB}
softlayer:
  credentials: {environment: true}
  domain: example.com
  datacenter: tor1
  os: UBUNTU_LATEST_65
  boot_disk: 26GB
  disks: [25GB, 27GB]
  nic_mbps: 99
  public_vlan: 2222222
  private_vlan: 99
)";

class SoftLayerScreens : public testing::Test {
 protected:
  SoftLayerScreens() { account.bearer = "token"; }

  Config parse_valid(const std::string& text) {
    ParsedConfig parsed = parse_config("vega.yaml", text);
    EXPECT_THAT(parsed.errors, testing::IsEmpty())
        << config_errors_text("vega.yaml", parsed.errors);
    return std::move(parsed.config);
  }
  std::vector<Quote> quote_all(const Config& config) {
    const auto quotes = fetch_quotes(service, config, config.nodes);
    EXPECT_TRUE(quotes) << (quotes ? "" : quotes.error().message);
    return quotes ? *quotes : std::vector<Quote>{};
  }

  SeededRandom random{1};
  sim::orders::SimClock clock;
  sim::orders::CrashInjector fuse;
  fakes::FakeSoftLayer account{"", ""};
  sim::orders::FaultyTransport network{account, clock, fuse};
  ApiClient service{network,
                    {.clock = clock, .random = random, .sleep = [](Duration) {}},
                    []() -> Result<Credentials> {
                      return Credentials{.user = "u", .key = Secret("k"), .uses_iam = true};
                    }};
};

TEST_F(SoftLayerScreens, ShowsPricesInPlanAndConfirmation) {
  const Config config = parse_valid(kTwoShapes);
  const std::vector<PlanLine> lines = plan_lines(quote_all(config));
  View view{.cluster = "vega", .provider = "softlayer"};
  for (const NodeConfig& node : config.nodes) view.nodes.push_back({.name = node.name});
  view.plan = lines;
  golden::expect("plan_softlayer.txt", plan_text(view, kPlain));
  golden::expect("up_price.txt", order_question(lines, kPlain) + "\n");
}

TEST_F(SoftLayerScreens, ShowsCatalogErrorsWithLines) {
  const Config config = parse_valid(kUnavailable);
  const ApiResponse options = service.call(get_options());
  const ApiResponse vlans = service.call(list_vlans(configured_vlans(config)));
  ASSERT_TRUE(options.ok() && vlans.ok());
  golden::expect(
      "faults_softlayer.txt",
      config_errors_text("vega.yaml", check_catalog(config, options.value, vlans.value)));
}

// An operator who is asked too early would settle the order as not bought and order a duplicate.
TEST_F(SoftLayerScreens, SearchesForFullPeriodAfterOrderTimesOut) {
  const Config config = sim::orders::make_config(1);
  const NodeConfig& node = config.nodes.front();
  const auto ledger = make_memory_ledger();
  OrderJournal journal(*ledger);
  Provisioner provisioner(config, journal, service,
                          {.clock = clock, .random = random, .sleep = {}});
  network.latency = [](const Request& request) {
    return request.kind == RequestKind::Order ? 2 * kOrderTimeout : Duration{1'000};
  };
  account.inject_fault = [](const fakes::ApiRequest& ask) {
    return ask.target.find("createObject") == std::string::npos ? fakes::ApiFault::None
                                                                : fakes::ApiFault::LostBefore;
  };
  ASSERT_TRUE(provisioner.order(node, OrderOptions{}));
  const auto step_after = [&](Duration time) {
    clock.advance(time);
    const auto status = provisioner.order(node, OrderOptions{});
    EXPECT_TRUE(status) << (status ? "" : status.error().message);
    return status ? status->step : OrderStep::Refresh;
  };
  for (std::uint32_t i = 0; i <= kMinUnknownOrderPolls; ++i)
    EXPECT_EQ(step_after(kMaxPollInterval), OrderStep::Wait);
  EXPECT_EQ(step_after(kUnknownOrderTimeout), OrderStep::Blocked);
}

}  // namespace screens_test
}  // namespace skep::coordinator::softlayer
