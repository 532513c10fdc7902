// Cancel: ends guests of ours, and finds those that nobody knows of any more.
//
// Every guest is described anew and checked here before it is cancelled, whatever list it came
// from.  Not for two threads at once.

#pragma once

#include <span>
#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/providers/softlayer/order_journal.h"
#include "coordinator/providers/softlayer/api_client.h"

namespace skep::coordinator::softlayer {

/// A guest that may be cancelled, and why it counts as ours.
struct CancelTarget {
  NodeId node;
  GuestId id = 0;
  Nonce nonce;        // that it must bear; empty: the book knows the guest by its id
  Guest guest;        // as it was seen
  bool gone = false;  // it is not there any more: only the book is to be told
};

class Canceller {
 public:
  /// What is referred to outlives it.
  Canceller(const Config& config, Ledger& ledger, ApiClient& api, Dependencies deps)
      : config_(config), journal_(ledger), api_(api), deps_(std::move(deps)) {}

  /// The guests in the book of these nodes.  Code::Refused: nobody knows what became of an order.
  Result<std::vector<CancelTarget>> find_guests(std::span<const NodeId> nodes);
  /// Guests beside those in the book that bear the same nonce.
  Result<std::vector<CancelTarget>> find_duplicates(std::span<const NodeId> nodes);
  /// Guests of the whole domain that bear this cluster's mark and are in no book: candidates, since
  /// only a look into them says whether somebody lives there.
  Result<std::vector<CancelTarget>> find_orphans();

  /// Waits for transactions, cancels, proves it.  A guest that is gone already is well.
  Result<void> cancel(const CancelTarget& target);

  /// A person says what became of an unknown order.
  Result<void> settle_as_not_bought(const NodeId& node, const std::string& user);
  /// Code::Refused: it is not there, or bears another mark, or none where one could be read.
  Result<void> settle_as_guest(const NodeId& node, GuestId guest);

 private:
  Result<std::optional<Guest>> recheck(const CancelTarget& target);
  Result<void> record_cancelled(const CancelTarget& target);
  Duration order_age(const CancelTarget& target) const;
  Result<Purchase> unknown_purchase(const NodeId& node) const;

  const Config& config_;
  OrderJournal journal_;
  ApiClient& api_;
  Dependencies deps_;
};

}  // namespace skep::coordinator::softlayer
