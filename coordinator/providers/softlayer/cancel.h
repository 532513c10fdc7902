// Cancels SoftLayer guests (virtual servers), finds those that Skep ordered but no longer tracks,
// and settles unanswered orders by recording the outcome that the operator looked up.
//
// A guest is recognized by its ID in the journal, our record of purchases (order_journal.h), or by
// the marker in its user data, which has the nonce (random identifier) of its order (marker.h).

#pragma once

#include <span>
#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/providers/softlayer/api_client.h"
#include "coordinator/providers/softlayer/order_journal.h"

namespace skep::coordinator::softlayer {

/// A guest that may be cancelled, with the evidence that it is ours.
struct CancelTarget {
  NodeId node;
  GuestId id = 0;
  Nonce nonce;        // The nonce that the guest must have. If empty, `id` must be in the journal.
  Guest guest;        // The guest as the API last reported it.
  bool gone = false;  // The guest no longer exists, so only the journal needs updating.
};

/// Several threads may use it at once, but only one for each node.
class Canceller {
 public:
  /// The referenced objects must outlive this one.
  Canceller(const Config& config, OrderJournal& journal, ApiClient& api, Dependencies deps)
      : config_(config), journal_(journal), api_(api), deps_(std::move(deps)) {}

  /// Returns the recorded guests of `nodes`. Fails with Reason::OrderOutcomeUnknown if an order has
  /// to be settled first.
  Result<std::vector<CancelTarget>> find_guests(std::span<const NodeId> nodes);
  /// Returns unrecorded guests that share a nonce with the recorded guest of one of `nodes`.
  Result<std::vector<CancelTarget>> find_duplicates(std::span<const NodeId> nodes);
  /// Returns guests that have this cluster's marker but no current purchase. They may still be in
  /// use: inspect them (usage.h) before cancelling.
  Result<std::vector<CancelTarget>> find_orphans();

  /// Waits for the guest's transactions, cancels it and confirms the result. Succeeds if the guest
  /// is already gone. Fails with Reason::MachineMismatch if it no longer matches `target`, and with
  /// Code::TimedOut after kCancelTimeout.
  Result<void> cancel(const CancelTarget& target);

  /// Records the operator's statement that the node's order of unknown outcome bought nothing.
  /// Fails with Reason::NoOrderToSettle if there is no such order.
  Result<void> settle_as_not_bought(const NodeId& node, const std::string& user);
  /// Records that the order bought `guest`. Fails with Code::Refused if that guest does not exist,
  /// is already recorded, has another name, or has user data without the order's nonce.
  Result<void> settle_as_guest(const NodeId& node, GuestId guest);

 private:
  Result<std::optional<Guest>> recheck(const CancelTarget& target);
  Result<void> record_cancelled(const CancelTarget& target);
  Duration order_age(const CancelTarget& target) const;
  Result<Purchase> unknown_purchase(const NodeId& node) const;

  const Config& config_;
  OrderJournal& journal_;
  ApiClient& api_;
  Dependencies deps_;
};

}  // namespace skep::coordinator::softlayer
