// Zones, `auto_replace` and `watch.standby`.

#include <gmock/gmock.h>

#include "coordinator/providers/registry.h"

namespace skep::coordinator::unattended_test {

using namespace std::chrono_literals;
using testing::HasSubstr;

const std::string kLocal = "cluster: vega\nnodes: [sw1, sw2, sw3]\n";
const std::string kHosts =
    "cluster: vega\nprovider: hosts\nnetwork: {private: 10.0.8.0/24}\n"
    "nodes: [{name: sw1, address: 10.0.8.11}]\n";
const std::string kSoftLayer =
    kLocal +
    "provider: softlayer\n"
    "softlayer: {credentials: {file: key}, domain: example.com, datacenter: tor01}\n";

std::string messages(const std::vector<Diagnostic>& diagnostics) {
  std::string text;
  for (const Diagnostic& each : diagnostics) text += each.key + ": " + each.message + "\n";
  return text;
}
std::string errors(const std::string& text) {
  return messages(parse_config("skep.yaml", text).errors);
}

TEST(AutoReplaceConfigTest, ReadsWhatEachProviderNeeds) {
  EXPECT_FALSE(parse_config("skep.yaml", kLocal).config.auto_replace.enabled());
  EXPECT_EQ(errors(kSoftLayer + "auto_replace: {after: off}"), "");

  auto parsed =
      parse_config("skep.yaml", kSoftLayer + "auto_replace: {after: 2h, max_price: 0.25/hour}");
  EXPECT_EQ(messages(parsed.errors), "");
  EXPECT_EQ(parsed.config.auto_replace.after, 2h);
  EXPECT_EQ(parsed.config.auto_replace.max_price.amount, 2'500);

  parsed =
      parse_config("skep.yaml", kHosts +
                                    "auto_replace: {after: 9m, spares: "
                                    "[10.0.8.21, {address: db5, private_address: 10.0.8.22}]}");
  EXPECT_EQ(messages(parsed.errors), "");
  EXPECT_EQ(parsed.config.auto_replace.spares.at(1).private_address, "10.0.8.22");
}

TEST(AutoReplaceConfigTest, RejectsWhatWouldFailWhenItIsNeeded) {
  for (const auto& [text, error] : std::vector<std::pair<std::string, std::string>>{
           {kLocal + "auto_replace: true", "{after: 30m}"},
           {kLocal + "auto_replace: {per_day: 2}", "after: expected a time"},
           {kLocal + "auto_replace: {after: 0m}", "after: expected a time"},
           {kLocal + "auto_replace: {after: 1h}\nnetwork: {firewall: false}", "network.firewall"},
           {kLocal + "auto_replace: {after: 1h, spares: [10.0.8.9]}", "only to existing hosts"},
           {kLocal + "watch: {standby: true}", "only this computer"},
           {kSoftLayer + "auto_replace: {after: 1h}", "max_price: expected"},
           {kSoftLayer + "auto_replace: {after: 1h, max_price: 0.25}", "max_price: expected"},
           {kSoftLayer + "auto_replace: {after: 1h, max_price: -1/hour}", "max_price: expected"},
           {kSoftLayer + "auto_replace: {after: 1h, max_price: 99/month}", "billed by the hour"},
           {kHosts + "auto_replace: {after: 1h}", "spares: expected a list"},
           {kHosts + "auto_replace: {after: 1h, spares: [10.0.8.9, 10.0.8.9]}", "listed twice"},
           {kHosts + "auto_replace: {after: 1h, spares: [10.0.9.1]}", "network.private"},
           {kHosts + "auto_replace: {after: 1h, spares: [{address: 10.0.8.9, zone: a}]}",
            "zone"}}) {
    EXPECT_THAT(errors(text), HasSubstr(error)) << text;
  }
}

TEST(SparesConfigTest, WarnsIfAllSparesAreNodes) {
  const ParsedConfig parsed = parse_config(
      "skep.yaml",
      "cluster: vega\nprovider: hosts\nnodes: [{name: sw1, address: 10.0.8.1}]\n"
      "network: {private: 10.0.8.0/24}\nauto_replace: {after: 1h, spares: [10.0.8.1]}");
  EXPECT_TRUE(std::ranges::any_of(parsed.warnings, [](const auto& warning) {
    return warning.message.starts_with("no unused spare could replace sw1");
  }));
}

TEST(ZonesConfigTest, WarnsIfOneZoneHasHalfOfTheVotes) {
  const auto with_zones = [](std::string_view zones) {
    std::string text = "cluster: vega\nnodes:\n";
    for (std::size_t i = 0; i < zones.size(); ++i) {
      text += "  - {name: sw" + std::to_string(i) +
              (zones[i] == '-' ? "" : ", zone: " + std::string(1, zones[i])) + "}\n";
    }
    return text;
  };
  const auto warnings = [&](std::string_view zones) {
    return messages(parse_config("skep.yaml", with_zones(zones)).warnings);
  };
  EXPECT_EQ(warnings("abc") + warnings("aabbc") + warnings("---"), "");
  EXPECT_THAT(warnings("aba"), HasSubstr("zone a would stop the cluster: it has 2 of 3"));
  EXPECT_THAT(warnings("abcc"), HasSubstr("zone c"));
  EXPECT_THAT(errors(with_zones("ab-")), HasSubstr("sw2 has no zone"));
  EXPECT_THAT(
      errors(with_zones("abc") + "galera: {settings: {wsrep_provider_options: gmcast.segment=1}}"),
      HasSubstr("gmcast.segment"));
}

}  // namespace skep::coordinator::unattended_test
