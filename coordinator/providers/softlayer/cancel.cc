#include "coordinator/providers/softlayer/cancel.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/explanation.h"
#include "common/json.h"
#include "common/reasons/providers.h"
#include "common/strings.h"
#include "coordinator/providers/softlayer/order.h"

namespace skep::coordinator::softlayer {

Result<std::vector<CancelTarget>> Canceller::find_guests(std::span<const NodeId> nodes) {
  std::vector<CancelTarget> targets;
  for (const NodeId& node : nodes) {
    const auto purchase = journal_.current_purchase(node);
    if (!purchase) continue;
    if (purchase->state == PurchaseState::Unknown) {
      return refusal(Reason::OrderOutcomeUnknown,
                     node.value + ": the outcome of its order is unknown",
                     {.fix = {"skep machine settle " + node.value}});
    }
    ASSIGN_OR_RETURN(auto guest, api_.guest(purchase->guest));
    CancelTarget target{.node = node, .id = purchase->guest, .nonce = {}, .guest = {}};
    target.gone = !guest.has_value();
    if (guest) target.guest = std::move(*guest);
    targets.push_back(std::move(target));
  }
  return targets;
}

Result<std::vector<CancelTarget>> Canceller::find_duplicates(std::span<const NodeId> nodes) {
  ASSIGN_OR_RETURN(auto guests, api_.guests(softlayer_config(config_).domain, {}));
  std::vector<CancelTarget> targets;
  for (const NodeId& node : nodes) {
    const auto purchase = journal_.current_purchase(node);
    if (!purchase || purchase->state != PurchaseState::Active) continue;
    for (const Guest& guest : guests) {
      const auto marker = guest.marker();
      const bool duplicate =
          marker && marker->nonce == purchase->nonce && guest.id != purchase->guest;
      if (duplicate)
        targets.push_back({.node = node, .id = guest.id, .nonce = marker->nonce, .guest = guest});
    }
  }
  return targets;
}

Result<std::vector<CancelTarget>> Canceller::find_orphans() {
  ASSIGN_OR_RETURN(auto guests, api_.guests(softlayer_config(config_).domain, {}));
  const std::vector<Purchase> purchases = journal_.purchases();
  const std::set<GuestId> cancelled = journal_.cancelled();
  std::vector<CancelTarget> targets;
  for (Guest& guest : guests) {
    const auto marker = guest.marker();
    if (!marker || marker->cluster != config_.cluster) continue;
    // A cancelled guest stays listed while it is reclaimed, and the ledger may be lost by then.
    const bool being_reclaimed =
        contains(guest.transaction, "RECLAIM") || contains(guest.transaction, "TEAR_DOWN");
    if ((cancelled.contains(guest.id) || being_reclaimed) && !guest.billed) continue;
    // Skip a guest that is recorded, or that an order of unknown outcome may account for.
    const bool known = std::ranges::any_of(purchases, [&](const Purchase& purchase) {
      return (purchase.state == PurchaseState::Active && purchase.guest == guest.id) ||
             (purchase.state == PurchaseState::Unknown && purchase.nonce == marker->nonce);
    });
    if (known) continue;
    const GuestId id = guest.id;
    targets.push_back(
        {.node = marker->node, .id = id, .nonce = marker->nonce, .guest = std::move(guest)});
  }
  return targets;
}

/// Fetches the guest and checks that it still matches `target`. Returns nullopt if it is gone.
Result<std::optional<Guest>> Canceller::recheck(const CancelTarget& target) {
  ASSIGN_OR_RETURN(auto guest, api_.guest(target.id));
  if (!guest) return std::optional<Guest>{};
  const Guest& current = *guest;
  bool ours = current.domain == softlayer_config(config_).domain;
  if (target.nonce.empty()) {
    const auto purchases = journal_.purchases();
    ours = ours && current.hostname == target.node.value &&
           std::ranges::any_of(purchases, [&](const Purchase& item) {
             return item.guest == target.id && item.node == target.node;
           });
  } else {
    const auto marker = current.marker();
    ours = ours && marker && marker->nonce == target.nonce && marker->cluster == config_.cluster;
  }
  if (ours) return guest;
  return refusal(Reason::MachineMismatch,
                 describe(current) + " was not cancelled: its name or user data is not as ordered");
}

Result<void> Canceller::record_cancelled(const CancelTarget& target) {
  RETURN_IF_ERROR(journal_.begin_cancel(target.node, target.id, deps_.clock.now().utc));
  return journal_.record_cancelled(target.id);
}

/// Returns a lower bound for the time since the order completed. A guest that has been ready, or
/// that is not in the journal, has already been listed and so counts as old enough.
Duration Canceller::order_age(const CancelTarget& target) const {
  const auto purchase = journal_.current_purchase(target.node);
  const bool never_ready = purchase && purchase->guest == target.id && !purchase->ready;
  return never_ready ? deps_.clock.now().utc - purchase->at - kOrderTimeout : kListingTimeout;
}

Result<void> Canceller::cancel(const CancelTarget& target) {
  const Tick start = deps_.clock.now().tick;
  bool was_billed = false;
  bool accepted = false;
  std::string last_status = "SoftLayer does not list it yet";
  do {
    ASSIGN_OR_RETURN(auto guest, recheck(target));
    if (!guest) {
      // A new guest may not be visible yet. If we recorded it as cancelled, billing would continue.
      const Duration elapsed = deps_.clock.now().tick - start;
      if (accepted || std::max(order_age(target), elapsed) >= kListingTimeout)
        return record_cancelled(target);
      deps_.sleep(kMinPollInterval);
      continue;
    }
    const bool billed = guest->billed.has_value();
    // After an accepted cancellation, the guest remains for a final transaction but loses its
    // billing item. A missing item alone proves nothing, because a new guest has none either.
    if (accepted && (!billed || !was_billed)) return record_cancelled(target);
    was_billed = was_billed || billed;
    if (!guest->transaction.empty()) {
      last_status = guest->transaction;
      deps_.sleep(kMinPollInterval);
      continue;
    }
    RETURN_IF_ERROR(journal_.begin_cancel(target.node, target.id, deps_.clock.now().utc));
    const Request request = cancel_guest(target.id);
    const ApiResponse response = api_.call(request);
    if (needs_operator(response.status)) return to_error(response, request.action);
    // "No billing item" normally means that an earlier cancellation succeeded. But a guest that is
    // too new to be billed gives the same error and is not cancelled.
    const bool is_new = !was_billed && !guest->provisioned;
    accepted = json_bool(response.value) || (!is_new && response.no_billing_item);
    last_status = response.message;
    if (!accepted) deps_.sleep(kMinPollInterval);
  } while (deps_.clock.now().tick - start < kCancelTimeout);
  return Error{Code::TimedOut, "guest " + std::to_string(target.id) + " of " + target.node.value +
                                   " could not be cancelled yet: " + last_status +
                                   "; run the command again to retry"};
}

Result<Purchase> Canceller::unknown_purchase(const NodeId& node) const {
  auto purchase = journal_.current_purchase(node);
  if (purchase && purchase->state == PurchaseState::Unknown) return std::move(*purchase);
  return refusal(Reason::NoOrderToSettle, node.value + " has no order with an unknown outcome");
}

Result<void> Canceller::settle_as_not_bought(const NodeId& node, const std::string& user) {
  ASSIGN_OR_RETURN(auto purchase, unknown_purchase(node));
  return journal_.record_not_bought(purchase, user + " confirmed that nothing was bought");
}

Result<void> Canceller::settle_as_guest(const NodeId& node, GuestId id) {
  ASSIGN_OR_RETURN(auto purchase, unknown_purchase(node));
  ASSIGN_OR_RETURN(auto guest, api_.guest(id));
  if (!guest)
    return refusal(Reason::MachineNotFound, "guest " + std::to_string(id) + " does not exist");
  const auto marker = guest->marker();
  if (marker && marker->nonce != purchase.nonce) {
    return refusal(Reason::MachineMismatch, describe(*guest) +
                                                " belongs to another order: cluster " +
                                                marker->cluster + ", node " + marker->node.value);
  }
  // Every guest that we order has a marker. Recording a foreign guest would let us cancel it.
  if (!marker && !guest->user_data.value_or("").empty()) {
    return refusal(
        Reason::MachineMismatch,
        describe(*guest) + " was not ordered by Skep: its user data has no owner marker");
  }
  if (guest->hostname != node.value || guest->domain != softlayer_config(config_).domain) {
    return refusal(Reason::MachineMismatch, describe(*guest) + " is not named " + node.value + "." +
                                                softlayer_config(config_).domain);
  }
  for (const Purchase& item : journal_.purchases()) {
    if (item.guest == id) {
      return refusal(Reason::MachineInUse, describe(*guest) + " is already in the ledger");
    }
  }
  return journal_.record_bought(purchase, id);
}

}  // namespace skep::coordinator::softlayer
