// Orders one SoftLayer guest (virtual server) for each node and tracks it until it is ready, by
// executing the decisions of order.h. After a crash, our record of purchases (order_journal.h) and
// the owner marker in each guest's user data (marker.h) identify what was bought.

#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/providers/softlayer/api_client.h"
#include "coordinator/providers/softlayer/order.h"
#include "coordinator/providers/softlayer/order_journal.h"

namespace skep::coordinator::softlayer {

/// Settings that apply to every order.
struct OrderOptions {
  std::string user_data{};           // The operator's user data, without the owner marker.
  std::vector<std::int64_t> keys{};  // The IDs of SSH keys.
  std::string default_os{};          // For a node that names neither `os` nor `image`.
  std::int64_t placement_group = 0;  // Its ID, or 0.
};

/// The progress of one node's order.
struct OrderStatus {
  NodeId node;
  OrderStep step = OrderStep::Refresh;
  Guest guest;  // Set for Wait, Ready and PowerOn, if known.
  std::string message;
  ReasonCode reason = Reason::None;  // Set for OrderStep::Blocked.
  Explanation explanation;
  bool may_run = false;  // Set by statuses(): the guest is not known to be powered off.
};

/// Several threads may call order() at once, but only one for each node.
class Provisioner {
 public:
  /// The referenced objects must outlive this one.
  Provisioner(const Config& config, OrderJournal& journal, ApiClient& api, Dependencies deps)
      : config_(config), journal_(journal), api_(api), deps_(std::move(deps)) {}

  /// Advances the node's order until it has to wait. Does not wait for provisioning. An error with
  /// Code::Unavailable is transient; others need the operator.
  ///
  /// `authorization` matters only if a guest has to be bought. If it is an error, none is bought.
  Result<OrderStatus> order(const NodeConfig& node, const Result<OrderOptions>& authorization);

  /// Call this after cancelling the node's guest, which the last poll still shows as billed.
  void forget(const NodeId& node);

  /// Returns the status of each of `nodes` that has a current purchase. Changes nothing.
  Result<std::vector<OrderStatus>> statuses(std::span<const NodeConfig> nodes);

 private:
  /// In-memory state for one node.
  struct NodeTracking {
    bool private_only = false;          // From the shape that the node was last called with.
    std::uint64_t last_stale_poll = 0;  // Polls up to this number predate the node's order.
    std::optional<Tick> ordered_at;
    std::optional<Tick> down_since;  // When its previously ready guest stopped running.
    Tick decided_at{};               // The time of the last decision.
    /// If a poll of the guest list lacks the node's guest, `fetched` holds the lookup by its ID.
    std::uint64_t fetched_in_poll = 0;  // The poll that lacked the guest and led to `fetched`.
    std::optional<Guest> fetched;
  };

  /// An order that is waiting for approval at SoftLayer.
  struct PendingOrder {
    std::int64_t id = 0;
    std::string hostname;
    std::string domain;
  };

  OrderFacts gather_facts(const NodeConfig& node);
  std::set<NodeId> names_to_poll();
  Result<bool> refresh(bool force);
  void store_poll(std::vector<Guest> guests, std::vector<PendingOrder> pending);
  void count_idle_poll(const Guest& guest);
  Result<std::vector<PendingOrder>> pending_orders();
  /// Fails with Reason::WrongAccount if the account has none of the guests that were once ready. A
  /// new guest would be billed to the wrong account and be outside the others' private network.
  Result<void> verify_account();
  Result<OrderStatus> buy(const NodeConfig& node, const OrderOptions& options);
  /// Fetches a guest that the list lacks.
  Result<void> fetch_guest(const NodeId& node, GuestId id);
  Result<void> record_outcome(const NodeConfig& node, const ApiResponse& response);
  /// Records `guest` as the result of the node's order, whose outcome was unknown.
  Result<void> adopt(const NodeId& node, const Guest& guest);
  Result<void> record_ready(const NodeId& node);
  void tag_guest(const NodeId& node, const Guest& guest);

  const Config& config_;
  OrderJournal& journal_;
  ApiClient& api_;
  Dependencies deps_;

  std::mutex poll_mutex_;  // Allows one poll at a time. Acquire it before `mutex_`.
  std::mutex mutex_;       // Guards the members below.
  std::uint64_t poll_count_ = 0;
  Tick polled_at_;
  Duration poll_interval_{kMinPollInterval};
  std::string poll_summary_;       // Summarizes the last poll, to detect changes.
  std::set<NodeId> polled_names_;  // The last poll says nothing about other host names.
  std::vector<Guest> guests_;
  std::vector<PendingOrder> pending_;
  /// For each guest, the number of consecutive polls in which is_idle() was true.
  std::map<GuestId, std::uint32_t> idle_polls_;
  std::map<NodeId, NodeTracking> tracking_;
  std::set<GuestId> tagged_;
};

}  // namespace skep::coordinator::softlayer
