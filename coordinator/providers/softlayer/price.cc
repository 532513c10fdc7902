#include "coordinator/providers/softlayer/price.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/strings.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/providers/softlayer/catalog.h"

namespace skep::coordinator::softlayer {
namespace {

constexpr Money kUnit = 10'000;
constexpr int kDecimals = 4;

/// Maps a word in SoftLayer's error message to the skep.yaml key that probably caused it.
struct ErrorKeyword {
  std::string_view keyword;
  const char* key;
};
constexpr std::array kErrorKeywords{
    ErrorKeyword{"core", "cores"},           ErrorKeyword{"memory", "memory"},
    ErrorKeyword{"block device", "disks"},   ErrorKeyword{"flavor", "flavor"},
    ErrorKeyword{"VLAN", "private_vlan"},    ErrorKeyword{"operatingSystem", "os"},
    ErrorKeyword{"datacenter", "datacenter"}};

/// The catalog is not specific to a datacenter, so some shapes fail only when they are priced.
Error unavailable_error(const Config& config, const NodeConfig& node, const ApiResponse& response) {
  int line = node.line;
  std::string key = "nodes." + node.name.value;
  for (const ErrorKeyword& item : kErrorKeywords) {
    const auto configured = guest_shape(node).lines.find(item.key);
    if (response.message.find(item.keyword) == std::string::npos ||
        configured == guest_shape(node).lines.end()) {
      continue;
    }
    line = configured->second;
    key = std::string("softlayer.") + item.key;
    break;
  }
  return {Code::Invalid, config.path + ":" + std::to_string(line) + ": " + key +
                             ": SoftLayer cannot provide " + node.name.value +
                             " as configured in " + guest_shape(node).datacenter + ": " +
                             response.message};
}

/// Fetches the catalog only if a node needs the default operating system.
Result<std::vector<NodeConfig>> complete_shapes(ApiClient& api, std::span<const NodeConfig> nodes) {
  const auto lacks_os = [](const NodeConfig& node) { return guest_shape(node).needs_default_os(); };
  if (std::ranges::none_of(nodes, lacks_os)) return std::vector(nodes.begin(), nodes.end());
  const Request request = get_options();
  const ApiResponse options = api.call(request);
  if (!options.ok()) return to_error(options, request.action);
  return with_default_os(nodes, options.value);
}

Error invalid_price(const std::string& text) {
  return {Code::Corrupt, "\"" + text.substr(0, 20) + "\" is not a valid price"};
}

}  // namespace

Result<Money> parse_money(const Json& value) {
  // Convert a JSON number to text, to avoid floating-point rounding.
  std::string text = json_string(value);
  if (text.empty() && !value.is_null()) {
    if (!value.is_number()) return invalid_price("");
    text = dump_json(value);
  }
  const auto dot = text.find('.');
  const std::string integer = text.substr(0, dot);
  std::string fraction = dot == std::string::npos ? "" : text.substr(dot + 1);
  constexpr std::size_t kMaxIntegerDigits = 9;
  const bool digits = (integer + fraction).find_first_not_of("0123456789") == std::string::npos;
  if (!digits || (integer + fraction).empty() || integer.size() > kMaxIntegerDigits)
    return invalid_price(text);
  fraction.resize(kDecimals, '0');
  const Money units = parse_leading_integer<Money>(integer).value_or(0);
  const Money rest = parse_leading_integer<Money>(fraction).value_or(0);
  return units * kUnit + rest;
}

std::string format_money(Money money) {
  std::string fraction = std::to_string(kUnit + money % kUnit).substr(1);
  while (fraction.size() > 2 && fraction.back() == '0') fraction.pop_back();
  return std::to_string(money / kUnit) + "." + fraction;
}

Result<Quote> parse_quote(const Json& container, bool hourly) {
  const char* const key = hourly ? "postTaxRecurringHourly" : "postTaxRecurringMonthly";
  Quote quote{.nodes = {}, .shape = {}, .hourly = hourly};
  auto recurring = parse_money(json_at(container, key));
  if (!recurring) return std::move(recurring).error().within(key);
  quote.recurring = *recurring;
  if (!json_at(container, "postTaxSetup").is_null()) {
    auto setup = parse_money(json_at(container, "postTaxSetup"));
    if (!setup) return std::move(setup).error().within("postTaxSetup");
    quote.setup = *setup;
  }
  quote.currency = json_string(container, "currencyShortName").substr(0, 3);
  if (quote.currency.empty()) quote.currency = "USD";
  return quote;
}

Result<std::vector<Quote>> fetch_quotes(ApiClient& api, const Config& config,
                                        std::span<const NodeConfig> nodes) {
  ASSIGN_OR_RETURN(const auto completed, complete_shapes(api, nodes));
  std::vector<Quote> quotes;
  for (const NodeConfig& node : completed) {
    const auto same_shape = std::ranges::find_if(
        quotes, [&](const Quote& item) { return item.shape.same_as(guest_shape(node)); });
    if (same_shape != quotes.end()) {
      same_shape->nodes.push_back(node.name);
      continue;
    }
    const Request generate = generate_template(make_order(config, node));
    const ApiResponse container = api.call(generate);
    if (container.status == ApiStatus::Rejected) return unavailable_error(config, node, container);
    if (!container.ok()) return to_error(container, generate.action);
    const Request verify = verify_order(container.value);
    const ApiResponse priced = api.call(verify);
    if (priced.status == ApiStatus::Rejected) return unavailable_error(config, node, priced);
    if (!priced.ok()) return to_error(priced, verify.action);
    auto quote = parse_quote(priced.value, guest_shape(node).hourly);
    if (!quote) return std::move(quote).error().within(verify.action);
    quote->nodes = {node.name};
    quote->shape = guest_shape(node);
    quotes.push_back(std::move(*quote));
  }
  return quotes;
}

std::string describe(const GuestShape& shape) {
  const bool whole_gib = shape.memory.count % gib(1).count == 0;
  const std::string memory =
      std::to_string(shape.memory.count / (whole_gib ? gib(1) : mib(1)).count) +
      (whole_gib ? " GiB" : " MiB");
  std::string text = shape.flavor.empty() ? std::to_string(shape.cores) +
                                                (shape.cores == 1 ? " core, " : " cores, ") + memory
                                          : shape.flavor;
  text += ", " + (shape.image.empty() ? shape.os : "image " + shape.image) + ", disks ";
  text += shape.flavor.empty() ? std::to_string(shape.boot_disk_gb) : "boot";
  for (const std::uint32_t gb : shape.disks_gb) text += " + " + std::to_string(gb);
  text += std::string(" GB (") + (shape.local_disks ? "local" : "SAN") + ")";
  if (shape.private_vlan != 0) {
    text += ", VLANs " + (shape.public_vlan == 0 ? "any" : std::to_string(shape.public_vlan)) +
            "/" + std::to_string(shape.private_vlan);
  }
  return text + ", in " + shape.datacenter;
}

std::string describe(const Quote& quote) {
  const auto count = static_cast<Money>(quote.nodes.size());
  std::string text = format_money(quote.recurring) + " " + quote.currency +
                     (quote.hourly ? " an hour" : " a month");
  if (count > 1) text += " each, " + format_money(quote.recurring * count) + " in total";
  if (quote.setup > 0) text += ", " + format_money(quote.setup) + " setup fee per guest";
  return text;
}

std::vector<PlanLine> plan_lines(std::span<const Quote> quotes) {
  std::vector<PlanLine> lines;
  for (const Quote& quote : quotes) {
    const std::string names = join_names(quote.nodes);
    lines.push_back({PlanAction::Order, names, "order: " + describe(quote.shape)});
    lines.push_back({PlanAction::Price, names, "current price: " + describe(quote)});
  }
  return lines;
}

}  // namespace skep::coordinator::softlayer
