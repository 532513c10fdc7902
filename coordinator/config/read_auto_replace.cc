// Reads the section `auto_replace`.

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>

#include "common/ipv4.h"
#include "common/strings.h"
#include "coordinator/config/limits.h"
#include "coordinator/config/period.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

/// Parses "0.25/hour" or "180/month".
std::optional<PriceLimit> parse_price_limit(const std::string& text) {
  constexpr std::size_t kDecimals = 4;
  const std::vector<std::string> parts = split(text, '/');
  if (parts.size() != 2 || (parts[1] != "hour" && parts[1] != "month")) return std::nullopt;
  const std::size_t point = parts[0].find('.');
  std::string decimals = point == std::string::npos ? "" : parts[0].substr(point + 1);
  if (decimals.size() > kDecimals) return std::nullopt;
  decimals.resize(kDecimals, '0');
  const auto amount = parse_integer<std::int64_t>(parts[0].substr(0, point) + decimals);
  if (!amount || *amount <= 0) return std::nullopt;
  return PriceLimit{*amount, parts[1] == "hour", text};
}

void read_delay(Section& section, const Tree& owner, Duration& after) {
  std::string text;
  section.read_string("after", text);
  const auto period = parse_period(text);
  if (period >= std::chrono::minutes(1) && period <= std::chrono::days(30)) {
    after = *period;
  } else if (text != "off") {
    section.add_error(text.empty() ? owner : *section.find("after"), "after",
                      "expected a time from 1m to 30d, such as 30m, or `off`");
  }
}

void read_price_limit(Section& section, const Tree& owner, Config& config) {
  std::string text;
  section.read_string("max_price", text);
  const Tree& place = text.empty() ? owner : *section.find("max_price");
  if (!config.capabilities.billed) {
    if (!text.empty())
      section.add_error(place, "max_price", "the " + config.provider + " provider buys nothing");
  } else if (const auto limit = parse_price_limit(text)) {
    config.auto_replace.max_price = *limit;
  } else if (!text.empty() || config.auto_replace.enabled()) {
    section.add_error(
        place, "max_price",
        "expected the most that a new machine may cost, such as 0.25/hour or 180/month");
  }
}

SpareHost read_spare(Diagnostics& errors, const Tree& item, const std::string& key) {
  SpareHost spare{.address = item.text, .private_address = ""};
  if (item.kind != Tree::Kind::Scalar) {
    Section section(errors, item, key);
    section.read_string("address", spare.address);
    section.read_string("private_address", spare.private_address);
    read_zone(section, spare.zone);
    section.report_unknown_keys();
  }
  if (spare.private_address.empty()) spare.private_address = spare.address;
  return spare;
}

/// Returns what would keep the spare from being used when it is needed, or "".
std::string describe_unusable_spare(const SpareHost& spare, const Config& config) {
  if (spare.address.empty() || !is_ssh_address(spare.address))
    return "expected an IP address or a DNS name, as in [10.0.8.21] or [{address: "
           "db4.example.com}]";
  const auto address = parse_ipv4(spare.private_address);
  const auto subnet = parse_cidr(config.private_subnet);
  if (!address || (subnet && !subnet->contains(*address)))
    return spare.private_address + " is not an IP address in network.private; set private_address";
  if (std::ranges::count(config.auto_replace.spares, spare.private_address,
                         &SpareHost::private_address) > 0)
    return spare.private_address + " is listed twice";
  const auto may_replace = [&](const NodeConfig& node) { return node.zone == spare.zone; };
  if (std::ranges::none_of(config.nodes, may_replace))
    return "a spare replaces only a node of its own zone, and its `zone` matches none";
  const auto is_pinned = [&](const NodeConfig& node) {
    return !may_replace(node) || !find_host_key(config.host_keys, spare.address, node.port).empty();
  };
  if (!config.host_keys.empty() && !std::ranges::all_of(config.nodes, is_pinned))
    return "host_keys has no key for " + spare.address;
  return "";
}

void read_spares(Section& section, const Tree& owner, Config& config) {
  const Tree* list = section.find("spares");
  if (config.capabilities.manages_machines) {
    if (list != nullptr)
      section.add_error(*list, "spares", "applies only to existing hosts (`provider: hosts`)");
    return;
  }
  if (list == nullptr && !config.auto_replace.enabled()) return;
  // Spares are checked against the nodes, which `hosts_from` may not have supplied yet.
  if (config.nodes.empty()) return;
  if (list == nullptr || list->kind != Tree::Kind::List || list->items.size() > kMaxNodes) {
    return section.add_error(list != nullptr ? *list : owner, "spares",
                             "expected a list of unused hosts, such as [10.0.8.21]");
  }
  for (const Tree& item : list->items) {
    SpareHost spare = read_spare(section.errors(), item, section.full_key("spares"));
    if (std::string problem = describe_unusable_spare(spare, config); !problem.empty())
      section.add_error(item, "spares", std::move(problem));
    config.auto_replace.spares.push_back(std::move(spare));
  }
}

/// A spare that has become a node is no mistake, but no longer counts.
void warn_about_missing_spares(Diagnostics& warnings, const Tree& owner, const Config& config) {
  if (!config.auto_replace.enabled() || config.capabilities.manages_machines) return;
  std::vector<std::string> without;
  for (const NodeConfig& node : config.nodes) {
    const auto is_usable = [&](const SpareHost& spare) {
      return spare.zone == node.zone &&
             std::ranges::count(config.nodes, spare.address, &NodeConfig::address) == 0;
    };
    if (std::ranges::none_of(config.auto_replace.spares, is_usable))
      without.push_back(node.name.value);
  }
  if (without.empty()) return;
  warnings.add(owner.location, "auto_replace.spares",
               "no unused spare could replace " + join(without, ", ") +
                   "; a spare must be in the node's zone");
}

}  // namespace

void read_auto_replace(Section& top, Diagnostics& warnings, Config& config) {
  const Tree* tree = top.find("auto_replace");
  if (tree == nullptr) return;
  if (tree->kind != Tree::Kind::Map)
    return top.add_error(*tree, "auto_replace", "expected settings, such as {after: 30m}");
  Section section = top.section("auto_replace");
  section.read_declared(auto_replace_settings(config));
  read_delay(section, *tree, config.auto_replace.after);
  read_price_limit(section, *tree, config);
  read_spares(section, *tree, config);
  warn_about_missing_spares(warnings, *tree, config);
  section.report_unknown_keys();
  if (config.auto_replace.enabled() && !config.firewall) {
    top.add_error(*tree, "auto_replace",
                  "needs network.firewall, with which the nodes refuse a replaced machine");
  }
}

}  // namespace skep::coordinator::config
