// The cluster's guests in the SoftLayer account, for the commands that inspect and repair them.

#pragma once

#include "coordinator/providers/billing_account.h"
#include "coordinator/providers/provider.h"
#include "coordinator/providers/softlayer/access.h"
#include "coordinator/providers/softlayer/cancel.h"

namespace skep::coordinator::softlayer {

class Account : public BillingAccount {
 public:
  /// The referenced objects must outlive this one.
  Account(const OrderJournal& journal, Canceller& canceller, const GuestAccess& access)
      : journal_(journal), canceller_(canceller), access_(access) {}

  std::vector<NodeId> purchased_nodes() const override { return journal_.purchased_nodes(); }
  Result<std::vector<BilledGuest>> find_guests(std::span<const NodeId> nodes) override {
    return to_billed(canceller_.find_guests(nodes));
  }
  Result<std::vector<BilledGuest>> find_duplicates(std::span<const NodeId> nodes) override {
    return to_billed(canceller_.find_duplicates(nodes));
  }
  Result<std::vector<BilledGuest>> find_untracked() override {
    return to_billed(canceller_.find_orphans());
  }
  Result<void> cancel(const BilledGuest& guest) override;
  Result<void> settle_as_not_bought(const NodeId& node, const std::string& user) override {
    return canceller_.settle_as_not_bought(node, user);
  }
  Result<void> settle_as_guest(const NodeId& node, std::int64_t guest) override {
    return canceller_.settle_as_guest(node, guest);
  }

  /// Finds the guests of `nodes` by their owner markers, and returns them as bought at `now` and
  /// ready. Fails with Reason::DuplicateMachine if two of them have the same name.
  Result<Inventory> discover(std::span<const NodeConfig> nodes, Utc now);

 private:
  Result<std::vector<BilledGuest>> to_billed(
      const Result<std::vector<CancelTarget>>& targets) const;

  const OrderJournal& journal_;
  Canceller& canceller_;
  const GuestAccess& access_;
};

}  // namespace skep::coordinator::softlayer
