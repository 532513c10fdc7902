// Order: what is to be done next for one node, from the book and what the service lists.  Pure.
//
// The one rule that all hangs on: only a node without a standing or unknown purchase is ordered,
// and the purchase is in the book before the order leaves.

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "common/reason.h"
#include "common/result.h"
#include "common/time.h"
#include "coordinator/providers/softlayer/guest.h"
#include "coordinator/providers/softlayer/limits.h"
#include "coordinator/providers/softlayer/order_journal.h"

namespace skep::coordinator::softlayer {

enum class OrderStep : std::uint8_t {
  Refresh,   // the list is too old, or was taken before something that matters
  Buy,    // nothing stands in the way of an order
  Adopt,  // `guest` bears the nonce of a purchase whose outcome was unknown
  FetchGuest,    // the list lacks a guest that should be there: ask for it by its id
  Wait,   // it comes; `words` say with what
  Ready,  // `guest` is ready
  PowerOn,  // `guest` was ready once and is switched off
  Blocked,   // the operator must act; `reason` and `explanation` say why and how
};

/// What is known of one node.
struct OrderFacts {
  std::string cluster;  // its name
  NodeId node;
  std::string domain;
  bool private_only = false;
  std::optional<Purchase> purchase;  // standing, of the book
  std::set<GuestId> cancelled;       // by us; they stay listed for a while, and are not billed

  bool listed = false;          // a list of this process, younger than the last order it sent here
  std::vector<Guest> candidates;  // guests of this host name and domain, or of this nonce
  std::uint32_t idle_polls = 0;  // in a row, of the purchase's guest
  std::uint32_t polls = 0;        // lists taken since the purchase is known to this process
  std::optional<bool> exists;     // asked by its id, after the list lacked it: is it there?
  std::vector<std::string> pending_orders;  // of this name, in words
  Duration age{0};                          // of the purchase
  Duration downtime{0};  // seen so long that a guest which was ready once does not run
};

struct Decision {
  OrderStep step = OrderStep::Refresh;
  Guest guest;
  std::string message;
  Reason reason = Reason::None;  // Set for Step::Stop.
  Explanation explanation;
};

Decision decide(const OrderFacts& facts);

/// Nothing says that its guest is off or gone: it may be paused, or missing in one list alone.
bool may_run(const OrderFacts& facts);

/// Guests beyond the one in the book that bear its nonce: billed, and for nothing.
std::vector<Guest> duplicate_guests(const OrderFacts& facts);

/// "guest 123456 (sw1.example.com in tor01, 10.0.0.5)".
std::string describe(const Guest& guest);

}  // namespace skep::coordinator::softlayer
