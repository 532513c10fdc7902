// Price: what guests would cost, asked of the service without ordering anything.

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/json.h"
#include "coordinator/config/config.h"
#include "coordinator/model/view.h"
#include "coordinator/providers/softlayer/api_client.h"

namespace skep::coordinator::softlayer {

/// Ten-thousandths of the currency: exact where a double is not.
using Money = std::int64_t;

/// ".217", "0.217", 0.217: the service writes all three.  Code::Corrupt: it is none.  Pure.
Result<Money> parse_money(const Json& value);
/// "0.217", "12.50".  Pure.
std::string format_money(Money money);

/// Nodes whose guests are alike.
struct Quote {
  std::vector<NodeId> nodes;
  GuestShape shape;
  Money recurring = 0;
  Money setup = 0;
  bool hourly = true;
  std::string currency;
};

/// Of a priced container.  Pure.
Result<Quote> parse_quote(const Json& container, bool hourly);

/// One question for each distinct shape; nothing is ordered.  Code::Invalid: the service does not
/// sell it there, with the line of the YAML.
Result<std::vector<Quote>> fetch_quotes(ApiClient& api, const Config& config,
                                      std::span<const NodeId> nodes);

/// "4 cores, 8 GiB, CENTOS_7_64, disks 25 + 100 GB (SAN), VLANs 1234567/7654321".  Pure.
std::string describe(const GuestShape& shape);
/// "0.217 USD an hour each, 0.651 together".  Pure.
std::string describe(const Quote& quote);
/// "order" and "price" of each, as a plan has them.  `file`: the YAML's name.  Pure.
std::vector<PlanLine> plan_lines(const std::string& file, std::span<const Quote> quotes);

}  // namespace skep::coordinator::softlayer
