// What `skep machine cancel`, `orphans` and `settle` need from a provider that bills for machines.

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/model/nodes/machine.h"

namespace skep::coordinator {

/// A virtual server that was ordered for the cluster.
struct BilledGuest {
  Machine machine{};
  std::int64_t id = 0;
  std::string description{};  // "guest 123456 (sw1.example.com in tor01, 10.0.0.5)"
  bool gone = false;          // The ledger has it, but the account does not.
  std::string nonce{};        // For a guest that is not in the ledger: identifies its order.
};

/// The methods that change something require the coordinator lock.
class BillingAccount {
 public:
  virtual ~BillingAccount() = default;

  /// Returns the nodes that have a guest or an order of unknown outcome. Reads only the ledger.
  virtual std::vector<NodeId> purchased_nodes() const = 0;

  /// Returns the guests that the ledger has for `nodes`. Fails with Reason::OrderOutcomeUnknown if
  /// an order has to be settled first.
  virtual Result<std::vector<BilledGuest>> find_guests(std::span<const NodeId> nodes) = 0;
  /// Returns the surplus guests of those `nodes` whose order was filled more than once.
  virtual Result<std::vector<BilledGuest>> find_duplicates(std::span<const NodeId> nodes) = 0;
  /// Returns the cluster's guests that are not in the ledger. They may be in use (usage.h).
  virtual Result<std::vector<BilledGuest>> find_untracked() = 0;

  /// Cancels a duplicate or untracked guest, and waits until its billing has stopped.
  virtual Result<void> cancel(const BilledGuest& guest) = 0;

  /// These record what `user` found out about the node's order of unknown outcome. They fail with
  /// Code::Refused if there is no such order, or if `guest` cannot be its result.
  virtual Result<void> settle_as_not_bought(const NodeId& node, const std::string& user) = 0;
  virtual Result<void> settle_as_guest(const NodeId& node, std::int64_t guest) = 0;
};

}  // namespace skep::coordinator
