#include "coordinator/providers/softlayer/approval.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/sha256.h"
#include "coordinator/providers/softlayer/request.h"

namespace skep::coordinator::softlayer {
namespace {

/// Half of a SHA-256 in hex, so that fifty nodes fit into one control socket request.
constexpr std::size_t kDigestLength = 32;

}  // namespace

OrderApproval make_approval(const Config& config, std::span<const Quote> quotes) {
  OrderApproval approval;
  for (const Quote& quote : quotes) {
    const std::string price = format_money(quote.recurring) + " " + format_money(quote.setup) +
                              " " + quote.currency + (quote.hourly ? " hourly" : " monthly");
    for (const NodeId& node : quote.nodes) {
      const auto configured = std::ranges::find(config.nodes, node, &NodeConfig::name);
      if (configured == config.nodes.end()) continue;
      approval[node] =
          sha256(dump_json(order_template(make_order(config, *configured))) + "\n" + price)
              .substr(0, kDigestLength);
    }
  }
  return approval;
}

std::set<NodeId> approved_nodes(const OrderApproval& approved, const OrderApproval& current) {
  std::set<NodeId> nodes;
  for (const auto& [node, digest] : current) {
    const auto before = approved.find(node);
    if (before != approved.end() && before->second == digest) nodes.insert(node);
  }
  return nodes;
}

}  // namespace skep::coordinator::softlayer
