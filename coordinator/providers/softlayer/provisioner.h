// Shop: buys one guest for each node, once, and follows it until it is ready.
//
// Called by many threads, one at a time for a node.  Whatever ends this process on any line: what
// was bought is found again by the book and the nonce.

#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "coordinator/providers/softlayer/order.h"
#include "coordinator/providers/softlayer/order_journal.h"
#include "coordinator/providers/softlayer/api_client.h"

namespace skep::coordinator::softlayer {

/// What every guest gets beside its shape.
struct OrderOptions {
  std::string user_data;                   // the operator's own; the mark comes on top
  std::vector<std::int64_t> keys;          // ids of SSH keys
  bool may_order = false;                  // somebody has agreed to a price
  std::optional<std::set<NodeId>> approved;  // to the price of these guests; nothing: of all
};

/// How one node stands.
struct OrderStatus {
  NodeId node;
  OrderStep step = OrderStep::Refresh;
  Guest guest;  // of Wait, Ready, Start: as far as it is known
  std::string message;
  Reason reason = Reason::None;  // Set for Step::Stop.
  Explanation explanation;
  bool may_run = false;  // of look(): it is not known to be off
};

class Provisioner {
 public:
  /// What is referred to outlives it.
  Provisioner(const Config& config, Ledger& ledger, ApiClient& api, Dependencies deps)
      : config_(config), journal_(ledger), api_(api), deps_(std::move(deps)) {}

  void set_options(OrderOptions order_options) { options_ = std::move(order_options); }

  /// Does the next things for this node until it has to wait; comes back within one list and one
  /// order.  An Error is of the moment (Code::Unavailable) or for a person.
  Result<OrderStatus> order(const NodeId& node);

  /// How all nodes of the YAML stand that were ever bought; buys and writes nothing.
  Result<std::vector<OrderStatus>> statuses();

  /// Whether anything is in the book at all.
  bool has_purchases();

  /// Nodes of the YAML that an `up` would buy a guest for.
  std::vector<NodeId> nodes_to_order();

 private:
  /// Of one node, in this process.
  struct NodeTracking {
    std::uint64_t last_stale_poll = 0;  // lists up to this number say nothing about it
    std::optional<Tick> ordered_at;
    std::optional<Tick> down_since;  // since when its guest, which was ready, does not run
    Tick decided_at{};        // the last decision on it
    std::uint64_t fetched_in_poll = 0;   // after its guest by the id, since this list lacked it
    std::optional<Guest> fetched;
  };

  /// An order that is waiting for approval at SoftLayer.
  struct PendingOrder {
    std::int64_t id = 0;
    std::string hostname;
    std::string domain;
  };

  OrderFacts gather_facts(const NodeConfig& node);
  Result<bool> refresh(bool force);
  void store_poll(std::vector<Guest> guests, std::vector<PendingOrder> pending);
  void count_idle_poll(const Guest& guest);
  Result<std::vector<PendingOrder>> pending_orders();
  /// Code::Refused: guests of the book were ready, and the account knows none of them.  One that
  /// is bought there would be billed to it, and stand outside their private network.
  Result<void> verify_account();
  Result<OrderStatus> buy(const NodeConfig& node);
  /// By its id, since the list lacks it.
  Result<void> fetch_guest(const NodeId& node, GuestId id);
  Result<void> record_outcome(const NodeConfig& node, const ApiResponse& response);
  Result<void> adopt(const NodeId& node, const Guest& guest);
  Result<void> record_ready(const NodeId& node);
  void tag_guest(const NodeId& node, const Guest& guest);

  const Config& config_;
  OrderJournal journal_;
  ApiClient& api_;
  Dependencies deps_;
  OrderOptions options_;

  std::mutex poll_mutex_;      // one list at a time; taken before mutex_
  std::mutex mutex_;        // guards book_ and what is below
  std::uint64_t poll_count_ = 0;  // lists taken so far
  Tick polled_at_;
  Duration poll_interval_{kMinPollInterval};
  std::string poll_summary_;  // what it said, to see whether anything changes
  std::vector<Guest> guests_;
  std::vector<PendingOrder> pending_;
  std::map<GuestId, std::uint32_t> idle_polls_;
  std::map<NodeId, NodeTracking> tracking_;
  std::set<GuestId> tagged_;
};

}  // namespace skep::coordinator::softlayer
