// Records purchases and cancellations of SoftLayer guests (virtual servers) in the ledger, the
// coordinator's database. Each is stored as an intent, a record written before the request is sent,
// so that a crash cannot hide it. An order is identified by a random nonce (marker.h).
//
// Every order that may have been sent has a Purchase intent with its nonce. The intent is open
// while the outcome is unknown, done once the guest's ID is known, and failed if it is certain that
// nothing was bought. Every cancellation has a Cancel intent with the guest's ID.

#pragma once

#include <cstdint>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/providers/softlayer/guest.h"

namespace skep::coordinator::softlayer {

enum class PurchaseState : std::uint8_t {
  Unknown,    // The order may have been sent, and its outcome is not known.
  Active,     // The order bought a guest.
  NotBought,  // The order certainly bought nothing.
  Cancelled,  // We cancelled the guest.
};

struct Purchase {
  /// The ID of the ledger's intent for this purchase.
  std::int64_t intent = 0;
  NodeId node;
  Nonce nonce;
  PurchaseState state = PurchaseState::Unknown;
  GuestId guest = 0;
  Utc at;              // When the purchase began.
  bool ready = false;  // The guest has been ready at least once.

  bool is_current() const {
    return state == PurchaseState::Unknown || state == PurchaseState::Active;
  }
};

/// Thread-safe if nothing else uses the ledger connection. Writes are durable when they return, and
/// fail with the ledger's errors.
class OrderJournal {
 public:
  explicit OrderJournal(Ledger& ledger) : ledger_(ledger) {}

  /// Returns all purchases, oldest first.
  std::vector<Purchase> purchases() const;
  /// Returns the node's newest purchase that is Unknown or Active.
  std::optional<Purchase> current_purchase(const NodeId& node) const;
  /// Returns the nodes that have a current purchase, sorted by name.
  std::vector<NodeId> purchased_nodes() const;
  /// Returns how many guests were or may have been bought for the node, including cancelled ones.
  std::size_t guests_bought(const NodeId& node) const;

  /// Records a purchase in the state Unknown. Call this before sending the order.
  Result<void> begin_purchase(const NodeId& node, const Nonce& nonce, Utc at);
  Result<void> record_bought(const Purchase& purchase, GuestId guest);
  Result<void> record_not_bought(const Purchase& purchase, const std::string& message);
  /// Records that the guest has been ready, so a later shutdown is not mistaken for provisioning.
  Result<void> record_ready(const Purchase& purchase);

  /// Records that `guest` is about to be cancelled. Idempotent.
  Result<void> begin_cancel(const NodeId& node, GuestId guest, Utc at);
  Result<void> record_cancelled(GuestId guest);
  /// Returns the guests whose cancellation has completed.
  std::set<GuestId> cancelled() const;

  /// Returns the ledger's facts if it is a standby's, which has no credential for the API.
  std::optional<Facts> standby_facts() const;

  /// Returns whether Skep added this SSH key to the account, and may therefore remove it.
  bool owns_key(const std::string& fingerprint) const;
  Result<void> record_key(const std::string& fingerprint);
  Result<void> forget_key(const std::string& fingerprint);

 private:
  Ledger& ledger_;
  mutable std::recursive_mutex mutex_;
};

}  // namespace skep::coordinator::softlayer
