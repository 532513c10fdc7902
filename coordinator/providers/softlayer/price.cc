#include "coordinator/providers/softlayer/price.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/strings.h"

namespace skep::coordinator::softlayer {
namespace {

constexpr Money kUnit = 10'000;
constexpr int kDecimals = 4;

/// What the service says of a shape it does not sell, and the key that asks for it.
struct Blame {
  std::string_view words;
  const char* key;
};
constexpr std::array kBlames{Blame{"core", "cores"},           Blame{"memory", "memory"},
                             Blame{"block device", "disks"},   Blame{"flavor", "flavor"},
                             Blame{"VLAN", "private_vlan"},    Blame{"operatingSystem", "os"},
                             Blame{"datacenter", "datacenter"}};

/// A size may be sold, and not in this datacenter: only the order's own check tells.
Error not_sold_there(const Config& config, const NodeConfig& node, const Answer& answer) {
  int line = node.line;
  std::string key = "nodes." + node.name.value;
  for (const Blame& one : kBlames) {
    const auto stands = node.guest.lines.find(one.key);
    if (answer.words.find(one.words) == std::string::npos || stands == node.guest.lines.end()) {
      continue;
    }
    line = stands->second;
    key = std::string("softlayer.") + one.key;
    break;
  }
  return {Code::Invalid, config.path + ":" + std::to_string(line) + ": " + key +
                             ": SoftLayer does not sell " + node.name.value + " so in " +
                             node.guest.datacenter + ": " + answer.words};
}

Error no_money(const std::string& text) {
  return {Code::Corrupt, "\"" + text.substr(0, 20) + "\" is no price"};
}

}  // namespace

Result<Money> read_money(const Json& value) {
  // A bare number of a fee has few digits; as text it is read exactly.
  std::string text = json_string(value);
  if (text.empty() && !value.is_null()) {
    if (!value.is_number()) return no_money("");
    text = dump_json(value);
  }
  const auto dot = text.find('.');
  const std::string whole = text.substr(0, dot);
  std::string part = dot == std::string::npos ? "" : text.substr(dot + 1);
  constexpr std::size_t kWholeMost = 9;
  const bool digits = (whole + part).find_first_not_of("0123456789") == std::string::npos;
  if (!digits || (whole + part).empty() || whole.size() > kWholeMost) return no_money(text);
  part.resize(kDecimals, '0');
  const Money units = parse_leading_integer<Money>(whole).value_or(0);
  const Money rest = parse_leading_integer<Money>(part).value_or(0);
  return units * kUnit + rest;
}

std::string text_of(Money money) {
  std::string part = std::to_string(kUnit + money % kUnit).substr(1);
  while (part.size() > 2 && part.back() == '0') part.pop_back();
  return std::to_string(money / kUnit) + "." + part;
}

Result<Quote> read_quote(const Json& container, bool hourly) {
  const char* const key = hourly ? "postTaxRecurringHourly" : "postTaxRecurringMonthly";
  Quote quote{.nodes = {}, .shape = {}, .hourly = hourly};
  auto each = read_money(json_at(container, key));
  if (!each) return std::move(each).error().within(key);
  quote.each = *each;
  if (!json_at(container, "postTaxSetup").is_null()) {
    auto setup = read_money(json_at(container, "postTaxSetup"));
    if (!setup) return std::move(setup).error().within("postTaxSetup");
    quote.setup = *setup;
  }
  quote.currency = json_string(container, "currencyShortName").substr(0, 3);
  if (quote.currency.empty()) quote.currency = "USD";
  return quote;
}

Result<std::vector<Quote>> ask_prices(Service& service, const Config& config,
                                      std::span<const NodeId> nodes) {
  std::vector<Quote> quotes;
  for (const NodeConfig& node : config.nodes) {
    if (std::ranges::find(nodes, node.name) == nodes.end()) continue;
    const auto alike = std::ranges::find_if(
        quotes, [&](const Quote& one) { return one.shape.same_as(node.guest); });
    if (alike != quotes.end()) {
      alike->nodes.push_back(node.name);
      continue;
    }
    const Request make = generate_template(wanted_of(config, node));
    const Answer container = service.call(make);
    if (container.meaning == Meaning::Refused) return not_sold_there(config, node, container);
    if (!container.well()) return error_of(container, make.what);
    const Request verify = verify_order(container.value);
    const Answer priced = service.call(verify);
    if (priced.meaning == Meaning::Refused) return not_sold_there(config, node, priced);
    if (!priced.well()) return error_of(priced, verify.what);
    auto quote = read_quote(priced.value, node.guest.hourly);
    if (!quote) return std::move(quote).error().within(verify.what);
    quote->nodes = {node.name};
    quote->shape = node.guest;
    quotes.push_back(std::move(*quote));
  }
  return quotes;
}

std::string words_of(const GuestShape& shape) {
  const bool whole = shape.memory.count % gib(1).count == 0;
  const std::string memory = std::to_string(shape.memory.count / (whole ? gib(1) : mib(1)).count) +
                             (whole ? " GiB" : " MiB");
  std::string text = shape.flavor.empty() ? std::to_string(shape.cores) +
                                                (shape.cores == 1 ? " core, " : " cores, ") + memory
                                          : shape.flavor;
  text += ", " + (shape.image.empty() ? shape.os : "image " + shape.image) + ", disks ";
  text += shape.flavor.empty() ? std::to_string(shape.boot_disk_gb) : "of the flavor";
  for (const std::uint32_t gb : shape.disks_gb) text += " + " + std::to_string(gb);
  text += std::string(" GB (") + (shape.local_disks ? "local" : "SAN") + ")";
  if (shape.private_vlan != 0) {
    text += ", VLANs " + (shape.public_vlan == 0 ? "any" : std::to_string(shape.public_vlan)) +
            "/" + std::to_string(shape.private_vlan);
  }
  return text + ", in " + shape.datacenter;
}

std::string words_of(const Quote& quote) {
  const auto count = static_cast<Money>(quote.nodes.size());
  std::string text =
      text_of(quote.each) + " " + quote.currency + (quote.hourly ? " an hour" : " a month");
  if (count > 1) text += " each, " + text_of(quote.each * count) + " together";
  if (quote.setup > 0) text += ", " + text_of(quote.setup) + " once for each";
  return text;
}

std::vector<PlanLine> plan_lines(const std::string& file, std::span<const Quote> quotes) {
  std::vector<PlanLine> lines;
  for (const Quote& one : quotes) {
    std::string names;
    for (const NodeId& node : one.nodes) names += node.value + " ";
    lines.push_back({.verb = PlanAction::Order,
                     .what = names + "  " + words_of(one.shape),
                     .because = (one.nodes.size() == 1 ? "it is in " : "they are in ") + file +
                                " and nothing stands in the ledger for " +
                                (one.nodes.size() == 1 ? "it" : "them")});
    lines.push_back({.verb = PlanAction::Price,
                     .what = words_of(one) + "; checked with verifyOrder just now",
                     .because = ""});
  }
  return lines;
}

}  // namespace skep::coordinator::softlayer
