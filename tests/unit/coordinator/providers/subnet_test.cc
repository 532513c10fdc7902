// Tests for choosing a free subnet for local machines.

#include "coordinator/providers/local/subnet.h"

#include <gmock/gmock.h>

#include <algorithm>

namespace skep::coordinator::local {
namespace subnet_test {

constexpr const char* kRoutes =
    "default via 192.168.1.1 dev eth0\n"
    "172.17.0.0/16 dev docker0 proto kernel scope link src 172.17.0.1 linkdown\n"
    "192.168.1.0/24 dev eth0 proto kernel scope link src 192.168.1.7\n"
    "unreachable 10.64.0.0/10 metric 20\n"
    "local 127.0.0.0/8 dev lo table local proto kernel scope host src 127.0.0.1\n"
    "local 192.168.1.7 dev eth0 table local proto kernel scope host src 192.168.1.7\n"
    "broadcast 192.168.1.255 dev eth0 table local proto kernel scope link src 192.168.1.7\n"
    "0.0.0.0/1 via 10.9.9.9 dev tun0\n"
    "128.0.0.0/1 via 10.9.9.9 dev tun0\n"
    "0.0.0.0/0 via 10.9.9.9 dev tun0\n";

std::vector<std::string> to_strings(const std::vector<Subnet>& subnets) {
  std::vector<std::string> texts;
  for (const Subnet& subnet : subnets) texts.push_back(to_string(subnet));
  return texts;
}

const ClusterId kVega("1a2b3c4d5e6f7081");

TEST(Subnet, ParsesAllRoutesExceptDefault) {
  EXPECT_THAT(to_strings(parse_routes(kRoutes)),
              testing::ElementsAre("172.17.0.0/16", "192.168.1.0/24", "10.64.0.0/10", "127.0.0.0/8",
                                   "192.168.1.7/32", "192.168.1.255/32"));
}

TEST(Subnet, ChoiceIsDeterministic) {
  const auto first = choose_subnet(kVega, {});
  const auto again = choose_subnet(kVega, {});

  ASSERT_TRUE(first && again);
  EXPECT_EQ(first->address, again->address);
  EXPECT_EQ(first->prefix, 24);
  EXPECT_EQ(first->address >> 24U, 10U);
}

TEST(Subnet, ChoiceDiffersBetweenClusters) {
  const auto first = choose_subnet(kVega, {});
  const auto other = choose_subnet(ClusterId("2a2b3c4d5e6f7081"), {});

  ASSERT_TRUE(first && other);
  EXPECT_FALSE(first->overlaps(*other));
}

TEST(Subnet, SkipsTakenCandidates) {
  std::vector<Subnet> taken;
  for (int i = 0; i < 20; ++i) {
    const auto chosen = choose_subnet(kVega, taken);
    ASSERT_TRUE(chosen);
    EXPECT_TRUE(std::ranges::none_of(taken, [&](const Subnet& t) { return t.overlaps(*chosen); }));
    taken.push_back(*chosen);
  }
}

std::string choice_with(std::string_view routes) {
  const auto chosen = choose_subnet(kVega, parse_routes(routes));
  return chosen ? to_string(*chosen) : chosen.error().message;
}

TEST(Subnet, IgnoresHalvesOfDefaultRoute) {
  EXPECT_EQ(choice_with("0.0.0.0/1 dev tun0\n128.0.0.0/1 dev tun0\n"), choice_with(""));
}

TEST(Subnet, PrefersRangeThatNoVpnRoutes) {
  EXPECT_THAT(choice_with("10.0.0.0/8 dev tun0\n"), testing::StartsWith("172.16."));
  EXPECT_THAT(choice_with("10.0.0.0/8 dev tun0\n172.16.0.0/12 dev tun0\n"),
              testing::StartsWith("192.168."));
}

TEST(Subnet, ChoosesInsideWideRouteIfAllRangesAreRouted) {
  const std::string routes =
      "10.0.0.0/8 dev tun0\n172.16.0.0/12 dev tun0\n192.168.0.0/16 dev tun0\n";
  const std::string first = choice_with(routes);
  const std::string second = choice_with(routes + first + " dev sk-1a2b3c4d\n");

  EXPECT_THAT(first, testing::StartsWith("10."));
  EXPECT_THAT(second, testing::StartsWith("10."));
  EXPECT_NE(first, second);
}

TEST(Subnet, FailsIfEveryNetworkIsInUse) {
  std::string routes = "172.16.0.0/16 dev eth0\n192.168.0.0/16 dev eth0\n";
  for (int i = 0; i < 256; ++i) routes += "10." + std::to_string(i) + ".0.0/16 dev eth0\n";

  EXPECT_THAT(choice_with(routes), testing::HasSubstr("set local.subnet"));
}

TEST(Subnet, AllowsConfiguredSubnetInsideWideRoute) {
  EXPECT_TRUE(check_subnet("10.30.0.0/24", parse_routes("10.0.0.0/8 dev tun0\n")));
}

TEST(Subnet, RefusesConfiguredSubnetThatIsInUse) {
  const auto checked = check_subnet("192.168.1.0/24", parse_routes(kRoutes));

  ASSERT_FALSE(checked);
  EXPECT_EQ(checked.error().code, Code::Refused);
  EXPECT_THAT(checked.error().message, testing::HasSubstr("overlaps with 192.168.1.0/24"));
}

TEST(Subnet, ValidatesPrefixLength) {
  EXPECT_EQ(check_subnet("10.30.0.0/28", {}).error().code, Code::Invalid);
  EXPECT_EQ(check_subnet("10.0.0.0/8", {}).error().code, Code::Invalid);
  EXPECT_EQ(check_subnet("ten", {}).error().code, Code::Invalid);
  EXPECT_TRUE(check_subnet("10.30.0.0/24", {}));
}

TEST(Subnet, ComputesAddressFromOffset) {
  const auto subnet = parse_subnet("10.30.4.0/24");

  ASSERT_TRUE(subnet);
  EXPECT_EQ(address_in(*subnet, 1), "10.30.4.1");
  EXPECT_EQ(address_in(*subnet, 11), "10.30.4.11");
}

}  // namespace subnet_test
}  // namespace skep::coordinator::local
