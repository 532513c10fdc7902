// Decides the next step in ordering one node's SoftLayer guest (virtual server). Pure.
//
// It compares the journal, our record of purchases (order_journal.h), with the latest poll of the
// account's guest list. Each order puts a nonce (random identifier) in the guest's user data, so
// the guest can be recognized even if SoftLayer's reply was lost.
//
// Two rules prevent double orders: a node with an active or unknown purchase is never ordered, and
// every purchase is in the journal before its order is sent.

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

/// What to do next. The names in backquotes are members of Decision.
enum class OrderStep : std::uint8_t {
  Refresh,     // Poll again: the guest list is too old or predates our order.
  Buy,         // It is safe to order.
  Adopt,       // Record `guest`, which has the nonce of a purchase whose outcome was unknown.
  FetchGuest,  // The list lacks the recorded guest, so fetch it by ID.
  Wait,        // Nothing can be done yet; `message` says what the order is waiting for.
  Ready,       // `guest` is ready.
  PowerOn,     // `guest` has been ready before and is now powered off.
  Blocked,     // The operator must act; `reason` and `explanation` say why and how.
};

/// The input of decide() for one node.
struct OrderFacts {
  std::string cluster;  // The cluster's name.
  NodeId node;
  std::string domain;
  bool private_only = false;
  std::optional<Purchase> purchase;  // The node's current purchase.
  std::set<GuestId> cancelled;       // Guests that we cancelled. They stay listed for a while.

  bool listed = false;            // There is a recent poll, made after this process's last order.
  std::vector<Guest> candidates;  // Guests with the node's name or the purchase's nonce.
  std::uint32_t idle_polls = 0;   // Consecutive polls in which the purchased guest was idle.
  std::uint32_t polls = 0;        // Polls since this process learned of the purchase.
  std::optional<bool> exists;     // Whether FetchGuest found the guest; nullopt before that step.
  std::vector<std::string> pending_orders;  // Descriptions of pending orders for this name.
  Duration age{0};                          // The age of the purchase.
  Duration downtime{0};  // How long a previously ready guest has not been running.
};

struct Decision {
  OrderStep step = OrderStep::Refresh;
  Guest guest;
  std::string message;
  ReasonCode reason = Reason::None;  // Set for OrderStep::Blocked.
  Explanation explanation;
};

Decision decide(const OrderFacts& facts);

/// Returns whether the node's guest might be running. A guest that is paused, or merely missing
/// from one list, does not count as powered off.
bool may_run(const OrderFacts& facts);

/// Returns the other guests that have the recorded guest's nonce. They are billed but unused.
std::vector<Guest> duplicate_guests(const OrderFacts& facts);

/// Returns text such as "guest 123456 (sw1.example.com in tor01, 10.0.0.5)".
std::string describe(const Guest& guest);

}  // namespace skep::coordinator::softlayer
