// Gets price quotes from SoftLayer without ordering anything. Only fetch_quotes() does I/O.

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/json.h"
#include "coordinator/model/view/view.h"
#include "coordinator/providers/softlayer/api_client.h"
#include "coordinator/providers/softlayer/config.h"

namespace skep::coordinator::softlayer {

/// An exact amount in ten-thousandths of the currency unit.
using Money = std::int64_t;

/// Accepts all of SoftLayer's forms: ".217", "0.217" and 0.217. Otherwise fails with Code::Corrupt.
Result<Money> parse_money(const Json& value);
/// Formats with two to four decimals, such as "0.217" or "12.50".
std::string format_money(Money money);

/// The price of one guest (virtual server) for nodes with the same shape: size, OS and location.
struct Quote {
  std::vector<NodeId> nodes;
  GuestShape shape;
  /// The fee per hour if `hourly` is set, and otherwise per month.
  Money recurring = 0;
  /// The fee that is charged once.
  Money setup = 0;
  bool hourly = true;
  std::string currency;
};

/// Reads the prices from a response to verify_order(). Leaves `nodes` and `shape` unset.
Result<Quote> parse_quote(const Json& container, bool hourly);

/// Returns one quote for each distinct shape among `nodes`, with the default operating system
/// filled in. Fails with Code::Invalid, naming the line in skep.yaml, if a shape is not available
/// in its datacenter.
Result<std::vector<Quote>> fetch_quotes(ApiClient& api, const Config& config,
                                        std::span<const NodeConfig> nodes);

/// Returns text such as "4 cores, 8 GiB, ROCKYLINUX_9_64, disks 25 + 100 GB (SAN), in tor01".
std::string describe(const GuestShape& shape);
/// Returns text such as "0.217 USD an hour each, 0.651 in total".
std::string describe(const Quote& quote);
/// Returns an Order and a Price line of the plan for each quote.
std::vector<PlanLine> plan_lines(std::span<const Quote> quotes);

}  // namespace skep::coordinator::softlayer
