#include "coordinator/providers/softlayer/approval.h"

#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/json.h"
#include "common/reasons/providers.h"
#include "common/sha256.h"
#include "coordinator/providers/softlayer/request.h"

namespace skep::coordinator::softlayer {
namespace {

/// Half of a SHA-256 in hex, so that fifty nodes fit into one control socket request.
constexpr std::size_t kDigestLength = 32;

}  // namespace

std::string approval_digest(const Config& config, const NodeConfig& node, const Quote& quote,
                            std::size_t guests_bought) {
  const std::string price = format_money(quote.recurring) + " " + format_money(quote.setup) + " " +
                            quote.currency + (quote.hourly ? " hourly" : " monthly");
  GuestOrder guest = make_order(config, node);
  if (guest.shape.needs_default_os()) guest.shape.os = quote.shape.os;
  const std::string order = dump_json(order_template(guest));
  return sha256(order + "\n" + price + "\n" + std::to_string(guests_bought))
      .substr(0, kDigestLength);
}

Error not_approved_error(bool outdated) {
  return refusal(
      Reason::OrderNotApproved,
      outdated ? "the guest was not ordered: its order or price differs from what was approved"
               : "the guest was not ordered: its price has not been approved",
      {.fix = {"Run `skep up` and confirm the price, or run `skep up --order`."}});
}

}  // namespace skep::coordinator::softlayer
