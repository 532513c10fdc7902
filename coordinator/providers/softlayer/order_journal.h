// Book: what was bought and cancelled, in the ledger, synced before anything is sent.
//
// One intent "purchase" for each order that may have been sent, with its nonce: begun while nobody
// knows what became of it, done with the guest's id, failed where it surely bought nothing.  One
// intent "cancel" for each cancellation, with the guest's id.  An order is never sent for a node
// whose purchase is begun or stands.

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/model/ledger.h"
#include "coordinator/providers/softlayer/guest.h"

namespace skep::coordinator::softlayer {

enum class PurchaseState : std::uint8_t {
  Unknown,    // the order may have been sent; its answer is not known
  Active,     // a guest, ours
  NotBought,    // surely not
  Cancelled,  // it was ours, and we cancelled it
};

struct Purchase {
  std::int64_t intent = 0;
  NodeId node;
  Nonce nonce;
  PurchaseState state = PurchaseState::Unknown;
  GuestId guest = 0;
  Utc at;              // when it was begun
  bool ready = false;  // the guest was seen ready once
};

/// Not for two threads at once: its owner locks.
class OrderJournal {
 public:
  explicit OrderJournal(Ledger& ledger) : ledger_(ledger) {}

  /// In the order in which they were begun.
  std::vector<Purchase> purchases() const;
  /// The one that counts: the newest that is unknown or stands.
  std::optional<Purchase> current_purchase(const NodeId& node) const;

  Result<void> begin_purchase(const NodeId& node, const Nonce& nonce, Utc at);
  Result<void> record_bought(const Purchase& purchase, GuestId guest);
  Result<void> record_not_bought(const Purchase& purchase, const std::string& message);
  Result<void> record_ready(const Purchase& purchase);

  Result<void> begin_cancel(const NodeId& node, GuestId guest, Utc at);
  Result<void> cancelled(GuestId guest);
  std::set<GuestId> cancelled() const;

  /// Of an SSH key by its fingerprint: whether it is ours to remove.
  bool owns_key(const std::string& fingerprint) const;
  Result<void> record_key(const std::string& fingerprint);
  Result<void> forget_key(const std::string& fingerprint);

 private:
  Ledger& ledger_;
};

}  // namespace skep::coordinator::softlayer
