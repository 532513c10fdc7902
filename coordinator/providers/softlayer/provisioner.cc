#include "coordinator/providers/softlayer/provisioner.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/check.h"
#include "common/explanation.h"
#include "common/json.h"
#include "common/log.h"
#include "common/reasons/providers.h"

namespace skep::coordinator::softlayer {
namespace {

/// One call needs at most a few polls, an adoption and a fetch. More decisions indicate a loop.
constexpr int kMaxDecisions = 8;

bool private_only(const NodeConfig& node) {
  return guest_shape(node).private_only;
}

Error wrong_account_error(const std::vector<Purchase>& active) {
  std::string guests;
  for (const Purchase& purchase : active) {
    guests += (guests.empty() ? "" : ", ") + std::to_string(purchase.guest) + " of " +
              purchase.node.value;
  }
  return refusal(
      Reason::WrongAccount, "none of the cluster's guests is in this SoftLayer account",
      {.cause = "The credentials are for another account, or all guests were cancelled. "
                "Skep will not order more.",
       .evidence = {"in the ledger: " + guests},
       .fix = {"Use the credentials of the account that owns the guests, then run `skep up`.",
               "For each guest that is really gone, run `skep machine cancel NODE`."}});
}

OrderStatus to_status(const NodeId& node, Decision decision) {
  return {.node = node,
          .step = decision.step,
          .guest = std::move(decision.guest),
          .message = std::move(decision.message),
          .reason = decision.reason,
          .explanation = std::move(decision.explanation)};
}

}  // namespace

OrderFacts Provisioner::gather_facts(const NodeConfig& node) {
  const std::lock_guard guard(mutex_);
  const Now now = deps_.clock.now();
  OrderFacts facts{.cluster = config_.cluster,
                   .node = node.name,
                   .domain = softlayer_config(config_).domain,
                   .private_only = private_only(node),
                   .purchase = journal_.current_purchase(node.name),
                   .cancelled = journal_.cancelled(),
                   .candidates = {},
                   .pending_orders = {}};
  NodeTracking& tracking = tracking_[node.name];
  tracking.private_only = facts.private_only;
  facts.listed = polled_names_.contains(node.name) && poll_count_ > tracking.last_stale_poll &&
                 now.tick - polled_at_ <= kMaxPollInterval;
  facts.polls =
      static_cast<std::uint32_t>(poll_count_ - std::min(poll_count_, tracking.last_stale_poll));
  for (const Guest& guest : guests_) {
    const auto marker = guest.marker();
    const bool same_order = facts.purchase && marker && marker->nonce == facts.purchase->nonce;
    const bool same_name = guest.hostname == node.name.value && guest.domain == facts.domain;
    if (same_order || same_name) facts.candidates.push_back(guest);
  }
  if (tracking.fetched_in_poll == poll_count_ && poll_count_ > 0) {
    facts.exists = tracking.fetched.has_value();
    if (tracking.fetched) facts.candidates.push_back(*tracking.fetched);
  }
  for (const PendingOrder& order : pending_) {
    if (order.hostname != node.name.value || order.domain != facts.domain) continue;
    facts.pending_orders.push_back("order " + std::to_string(order.id) + " for " + order.hostname +
                                   "." + order.domain + " is awaiting approval");
  }
  if (!facts.purchase) return facts;
  // Our own order is timed from its response (record_outcome), because the call alone can take as
  // long as the search. An earlier process's order is timed by the wall clock, converted once to
  // monotonic time so that it keeps aging even if the clock was set back.
  if (!tracking.ordered_at) {
    tracking.ordered_at = now.tick - std::max(now.utc - facts.purchase->at, Duration{0});
  }
  facts.age = now.tick - *tracking.ordered_at;
  const bool down =
      facts.purchase->ready && std::ranges::any_of(facts.candidates, [&](const Guest& guest) {
        return guest.id == facts.purchase->guest && !guest.running;
      });
  // A running guest is not checked, so a long gap between decisions means that this is a new
  // outage.
  if (!down || now.tick - tracking.decided_at > kDowntimeResetGap) tracking.down_since.reset();
  tracking.decided_at = now.tick;
  if (down && !tracking.down_since) tracking.down_since = now.tick;
  if (tracking.down_since) facts.downtime = now.tick - *tracking.down_since;
  const auto idle = idle_polls_.find(facts.purchase->guest);
  if (idle != idle_polls_.end()) facts.idle_polls = idle->second;
  return facts;
}

Result<std::vector<Provisioner::PendingOrder>> Provisioner::pending_orders() {
  const Request request = list_pending_orders();
  const ApiResponse response = api_.call(request);
  if (!response.ok()) return to_error(response, request.action);
  std::vector<PendingOrder> pending;
  for (const Json& order : json_array(response.value)) {
    for (const Json& item : json_array(order, "items")) {
      if (json_string(item, "hostName").empty()) continue;
      pending.push_back({.id = json_int(order, "id"),
                         .hostname = json_string(item, "hostName"),
                         .domain = json_string(item, "domainName")});
      break;  // The other items are the guest's disks and ports.
    }
  }
  return pending;
}

void Provisioner::count_idle_poll(const Guest& guest) {
  const auto node = tracking_.find(NodeId(guest.hostname));
  const bool only_private = node != tracking_.end() && node->second.private_only;
  std::uint32_t& polls = idle_polls_[guest.id];
  polls = is_idle(guest, only_private) ? polls + 1 : 0;
}

void Provisioner::store_poll(std::vector<Guest> guests, std::vector<PendingOrder> pending) {
  std::string summary;
  for (const Guest& guest : guests) {
    summary += std::to_string(guest.id) + guest.transaction + (guest.provisioned ? "p" : "") +
               (guest.running ? "r" : "") + guest.private_address + guest.public_address + ";";
    count_idle_poll(guest);
  }
  poll_interval_ =
      summary == poll_summary_ ? std::min(poll_interval_ * 2, kMaxPollInterval) : kMinPollInterval;
  poll_summary_ = std::move(summary);
  guests_ = std::move(guests);
  pending_ = std::move(pending);
  polled_at_ = deps_.clock.now().tick;
  ++poll_count_;
}

/// Includes the names that later calls are likely to ask about, so that they can share the poll.
std::set<NodeId> Provisioner::names_to_poll() {
  const std::lock_guard guard(mutex_);
  std::set<NodeId> names;
  for (const auto& [name, tracking] : tracking_) names.insert(name);
  for (const NodeId& name : journal_.purchased_nodes()) names.insert(name);
  for (const NodeConfig& node : config_.nodes) names.insert(node.name);
  return names;
}

/// Polls if the interval has passed or `force` is set. Returns whether there is a new guest list.
Result<bool> Provisioner::refresh(bool force) {
  std::uint64_t polls_before = 0;
  {
    const std::lock_guard guard(mutex_);
    polls_before = poll_count_;
    const Duration age = deps_.clock.now().tick - polled_at_;
    if (!force && poll_count_ > 0 && age < poll_interval_) return false;
  }
  const std::lock_guard one_at_a_time(poll_mutex_);
  bool unknown = false;
  {
    const std::lock_guard guard(mutex_);
    // Another thread polled while we waited. The next decision checks whether that poll is recent
    // enough.
    if (poll_count_ > polls_before) return true;
    for (const Purchase& purchase : journal_.purchases())
      unknown |= purchase.state == PurchaseState::Unknown;
  }
  std::set<NodeId> names = names_to_poll();
  ASSIGN_OR_RETURN(auto guests, api_.guests(softlayer_config(config_).domain,
                                            std::vector(names.begin(), names.end())));
  std::vector<PendingOrder> pending;
  if (unknown) {
    if (auto orders = pending_orders()) pending = std::move(*orders);
  }
  const std::lock_guard guard(mutex_);
  polled_names_ = std::move(names);
  store_poll(std::move(guests), std::move(pending));
  return true;
}

Result<OrderStatus> Provisioner::order(const NodeConfig& node,
                                       const Result<OrderOptions>& authorization) {
  const NodeId& name = node.name;
  bool refreshed = false;
  for (int i = 0; i < kMaxDecisions; ++i) {
    Decision decision = decide(gather_facts(node));
    Result<void> result;
    switch (decision.step) {
      case OrderStep::Refresh: {
        RETURN_IF_ERROR(refresh(true));
        refreshed = true;
        continue;
      }
      case OrderStep::Wait: {
        if (decision.guest.id != 0) tag_guest(name, decision.guest);
        ASSIGN_OR_RETURN(auto fresh, refreshed ? Result<bool>(false) : refresh(false));
        refreshed = true;
        if (fresh) continue;
        return to_status(name, std::move(decision));
      }
      case OrderStep::FetchGuest:
        result = fetch_guest(name, gather_facts(node).purchase->guest);
        if (!result) return std::move(result).error();
        continue;
      case OrderStep::Buy:
        if (!authorization) return authorization.error();
        return buy(node, *authorization);
      case OrderStep::Adopt:
        result = adopt(name, decision.guest);
        if (!result) return std::move(result).error();
        continue;
      case OrderStep::PowerOn: {
        const Request request = power_on(decision.guest.id);
        if (const ApiResponse response = api_.call(request); !response.ok()) {
          return to_error(response, request.action);
        }
        decision.message = "powering on";
        return to_status(name, std::move(decision));
      }
      case OrderStep::Ready:
        result = record_ready(name);
        if (!result) return std::move(result).error();
        tag_guest(name, decision.guest);
        return to_status(name, std::move(decision));
      case OrderStep::Blocked: {
        // Involve the operator only on the basis of a current poll.
        ASSIGN_OR_RETURN(auto fresh, refreshed ? Result<bool>(false) : refresh(false));
        refreshed = true;
        if (fresh) continue;
        return to_status(name, std::move(decision));
      }
    }
  }
  return Error{Code::Unavailable, name.value + ": SoftLayer keeps returning inconsistent results"};
}

void Provisioner::forget(const NodeId& node) {
  const std::lock_guard after_current_poll(poll_mutex_);
  const std::lock_guard guard(mutex_);
  tracking_[node] = {.last_stale_poll = poll_count_};
}

Result<void> Provisioner::fetch_guest(const NodeId& node, GuestId id) {
  ASSIGN_OR_RETURN(auto guest, api_.guest(id));
  const std::lock_guard guard(mutex_);
  if (guest) count_idle_poll(*guest);
  tracking_[node].fetched_in_poll = poll_count_;
  tracking_[node].fetched = std::move(guest);
  return {};
}

Result<void> Provisioner::verify_account() {
  // Only guests that have been ready count. Others may be unlisted or have failed to provision.
  std::vector<Purchase> active;
  {
    const std::lock_guard guard(mutex_);
    for (const Purchase& purchase : journal_.purchases()) {
      if (purchase.state != PurchaseState::Active || !purchase.ready) continue;
      if (std::ranges::find(guests_, purchase.guest, &Guest::id) != guests_.end()) return {};
      active.push_back(purchase);
    }
  }
  for (const Purchase& purchase : active) {
    ASSIGN_OR_RETURN(auto guest, api_.guest(purchase.guest));
    if (guest) return {};
  }
  if (active.empty()) return {};
  return wrong_account_error(active);
}

Result<OrderStatus> Provisioner::buy(const NodeConfig& node, const OrderOptions& options) {
  RETURN_IF_ERROR(verify_account());
  OwnerMarker marker{.cluster = config_.cluster, .node = node.name, .nonce = {}};
  GuestOrder guest_order = make_order(config_, node);
  if (guest_order.shape.needs_default_os()) guest_order.shape.os = options.default_os;
  guest_order.keys = options.keys;
  guest_order.placement_group = options.placement_group;
  {
    const std::lock_guard guard(mutex_);
    marker.nonce = generate_nonce(deps_.random);
    ASSIGN_OR_RETURN(guest_order.user_data, add_marker(marker, options.user_data));
    CHECK(!journal_.current_purchase(node.name),
          "the node already has an active or unknown purchase");
    // Once this is recorded, the order must be treated as possibly sent.
    RETURN_IF_ERROR(journal_.begin_purchase(node.name, marker.nonce, deps_.clock.now().utc));
  }
  const Request request = create_guest(guest_order);
  const ApiResponse response = api_.call(request);
  RETURN_IF_ERROR(record_outcome(node, response));
  if (response.ok() || !had_no_effect(response.status)) {
    return OrderStatus{.node = node.name,
                       .step = OrderStep::Wait,
                       .guest = {},
                       .message = response.ok()
                                      ? "ordered"
                                      : "the order got no clear response: " + response.message};
  }
  return to_error(response, request.action);
}

/// Records the order's outcome. If the response is unclear, the purchase stays unknown.
Result<void> Provisioner::record_outcome(const NodeConfig& node, const ApiResponse& response) {
  const std::lock_guard guard(mutex_);
  NodeTracking& tracking = tracking_[node.name];
  tracking = {.private_only = tracking.private_only,
              .last_stale_poll = poll_count_,
              .ordered_at = deps_.clock.now().tick};
  poll_interval_ = kMinPollInterval;
  const auto purchase = journal_.current_purchase(node.name);
  CHECK(purchase && purchase->state == PurchaseState::Unknown, "the order has no open intent");
  const GuestId guest = response.ok() ? json_int(response.value, "id") : 0;
  if (guest > 0) return journal_.record_bought(*purchase, guest);
  if (had_no_effect(response.status))
    return journal_.record_not_bought(*purchase, response.message);
  log::warn("order_outcome_unknown", {{"node", node.name.value}, {"error", response.message}});
  return {};
}

Result<void> Provisioner::adopt(const NodeId& node, const Guest& guest) {
  const std::lock_guard guard(mutex_);
  const auto purchase = journal_.current_purchase(node);
  if (!purchase || purchase->state != PurchaseState::Unknown) return {};
  log::info("guest_adopted", {{"node", node.value}, {"guest", guest.id}});
  return journal_.record_bought(*purchase, guest.id);
}

Result<void> Provisioner::record_ready(const NodeId& node) {
  const std::lock_guard guard(mutex_);
  const auto purchase = journal_.current_purchase(node);
  if (!purchase || purchase->ready) return {};
  return journal_.record_ready(*purchase);
}

/// Adds tags and a note for users of the portal. Nothing depends on them, so failure is only
/// logged.
void Provisioner::tag_guest(const NodeId& node, const Guest& guest) {
  std::vector<std::string> tags = guest.tags;
  bool missing = false;
  {
    const std::lock_guard guard(mutex_);
    std::vector<std::string> desired{"skep", config_.cluster};
    desired.insert(desired.end(), softlayer_config(config_).tags.begin(),
                   softlayer_config(config_).tags.end());
    for (const std::string& tag : desired) {
      if (std::ranges::find(tags, tag) != tags.end()) continue;
      tags.push_back(tag);
      missing = true;
    }
    missing = missing || guest.note.empty();
    if (!missing || !tagged_.insert(guest.id).second) return;
  }
  const ApiResponse tagged = api_.call(set_tags(guest.id, tags));
  const ApiResponse noted =
      guest.note.empty()
          ? api_.call(set_note(guest.id, "skep: " + config_.cluster + " " + node.value))
          : tagged;
  if (tagged.ok() && noted.ok()) return;
  log::info("guest_tagging_failed",
            {{"guest", guest.id}, {"error", tagged.message + noted.message}});
}

Result<std::vector<OrderStatus>> Provisioner::statuses(std::span<const NodeConfig> nodes) {
  RETURN_IF_ERROR(refresh(false));
  std::vector<OrderStatus> all;
  bool found = false;
  // may_run, disregarding that the account reports the guest as gone.
  std::vector<bool> may_run_per_journal;
  for (const NodeConfig& node : nodes) {
    OrderFacts facts = gather_facts(node);
    if (!facts.purchase) continue;
    Decision decision = decide(facts);
    if (decision.step == OrderStep::FetchGuest) {
      RETURN_IF_ERROR(fetch_guest(node.name, facts.purchase->guest));
      facts = gather_facts(node);
      decision = decide(facts);
    }
    if (decision.guest.id == 0) decision.guest.id = facts.purchase->guest;
    const std::vector<Guest> duplicates = duplicate_guests(facts);
    for (const Guest& guest : duplicates) {
      decision.message += (decision.message.empty() ? "" : "; ") + describe(guest) +
                          " is a duplicate; run `skep machine cancel " + node.name.value +
                          " --surplus`";
    }
    all.push_back(to_status(node.name, std::move(decision)));
    all.back().may_run = may_run(facts);
    found = found || std::ranges::find(facts.candidates, facts.purchase->guest, &Guest::id) !=
                         facts.candidates.end();
    facts.exists.reset();
    may_run_per_journal.push_back(may_run(facts));
  }
  // If no guest was found, the credentials may be for another account. Reporting the guests as off
  // could then let a recovery bootstrap a second cluster next to the running one.
  for (std::size_t i = 0; !found && i < all.size(); ++i) all[i].may_run = may_run_per_journal[i];
  return all;
}

}  // namespace skep::coordinator::softlayer
