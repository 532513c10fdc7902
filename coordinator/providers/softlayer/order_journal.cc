#include "coordinator/providers/softlayer/order_journal.h"

#include <utility>

namespace skep::coordinator::softlayer {

std::vector<Purchase> OrderJournal::purchases() const {
  const std::lock_guard guard(mutex_);
  const std::set<GuestId> gone = cancelled();
  const auto ready = ledger_.facts().all(fact::kGuestWasReady);
  std::vector<Purchase> all;
  for (const Intent& intent : ledger_.intents(IntentKind::Purchase)) {
    Purchase purchase{.intent = intent.id,
                      .node = intent.node,
                      .nonce = Nonce(intent.as<PurchaseIntent>().nonce),
                      .at = intent.at};
    if (intent.state == IntentState::Failed) purchase.state = PurchaseState::NotBought;
    if (intent.state == IntentState::Done) {
      purchase.guest = intent.outcome.guest_id;
      purchase.state =
          gone.contains(purchase.guest) ? PurchaseState::Cancelled : PurchaseState::Active;
      purchase.ready = ready.contains(std::to_string(purchase.guest));
    }
    all.push_back(std::move(purchase));
  }
  return all;
}

std::optional<Purchase> OrderJournal::current_purchase(const NodeId& node) const {
  std::optional<Purchase> newest;
  for (Purchase& purchase : purchases()) {
    if (purchase.node == node && purchase.is_current()) newest = std::move(purchase);
  }
  return newest;
}

std::vector<NodeId> OrderJournal::purchased_nodes() const {
  std::set<NodeId> nodes;
  for (const Purchase& purchase : purchases()) {
    if (purchase.is_current()) nodes.insert(purchase.node);
  }
  return {nodes.begin(), nodes.end()};
}

std::size_t OrderJournal::guests_bought(const NodeId& node) const {
  std::size_t count = 0;
  for (const Purchase& purchase : purchases()) {
    if (purchase.node == node && purchase.state != PurchaseState::NotBought) ++count;
  }
  return count;
}

Result<void> OrderJournal::begin_purchase(const NodeId& node, const Nonce& nonce, Utc at) {
  const std::lock_guard guard(mutex_);
  RETURN_IF_ERROR(ledger_.begin({.node = node, .params = PurchaseIntent{nonce.value}, .at = at}));
  return {};
}

Result<void> OrderJournal::record_bought(const Purchase& purchase, GuestId guest) {
  const std::lock_guard guard(mutex_);
  return ledger_.end(purchase.intent, IntentState::Done, {.guest_id = guest});
}

Result<void> OrderJournal::record_not_bought(const Purchase& purchase, const std::string& message) {
  const std::lock_guard guard(mutex_);
  return ledger_.end(purchase.intent, IntentState::Failed, {.message = message});
}

Result<void> OrderJournal::record_ready(const Purchase& purchase) {
  const std::lock_guard guard(mutex_);
  return ledger_.put({{fact::kGuestWasReady.of(std::to_string(purchase.guest)), true}});
}

Result<void> OrderJournal::begin_cancel(const NodeId& node, GuestId guest, Utc at) {
  const std::lock_guard guard(mutex_);
  for (const Intent& intent : ledger_.intents(IntentKind::Cancel)) {
    if (intent.as<CancelIntent>().guest_id == guest) return {};  // An earlier attempt opened it.
  }
  RETURN_IF_ERROR(ledger_.begin({.node = node, .params = CancelIntent{guest}, .at = at}));
  return {};
}

Result<void> OrderJournal::record_cancelled(GuestId guest) {
  const std::lock_guard guard(mutex_);
  for (const Intent& intent : ledger_.intents(IntentKind::Cancel)) {
    if (intent.as<CancelIntent>().guest_id == guest && intent.state == IntentState::Open) {
      return ledger_.end(intent.id, IntentState::Done, {});
    }
  }
  return {};
}

std::set<GuestId> OrderJournal::cancelled() const {
  const std::lock_guard guard(mutex_);
  std::set<GuestId> guests;
  for (const Intent& intent : ledger_.intents(IntentKind::Cancel)) {
    if (intent.state == IntentState::Done) guests.insert(intent.as<CancelIntent>().guest_id);
  }
  return guests;
}

std::optional<Facts> OrderJournal::standby_facts() const {
  const std::lock_guard guard(mutex_);
  return ledger_.has(fact::kStandby) ? std::optional(ledger_.facts()) : std::nullopt;
}

bool OrderJournal::owns_key(const std::string& fingerprint) const {
  const std::lock_guard guard(mutex_);
  return ledger_.get(fact::kOwnsSshKey.of(fingerprint));
}

Result<void> OrderJournal::record_key(const std::string& fingerprint) {
  const std::lock_guard guard(mutex_);
  return ledger_.put({{fact::kOwnsSshKey.of(fingerprint), true}});
}

Result<void> OrderJournal::forget_key(const std::string& fingerprint) {
  const std::lock_guard guard(mutex_);
  return ledger_.put({{fact::kOwnsSshKey.of(fingerprint), kUnset}});
}

}  // namespace skep::coordinator::softlayer
