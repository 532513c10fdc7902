#include "coordinator/providers/softlayer/order_journal.h"

#include <utility>

namespace skep::coordinator::softlayer {

std::vector<Purchase> Book::purchases() const {
  const std::set<GuestId> gone = cancelled();
  const auto ready = ledger_.facts().all(fact::kGuestWasReady);
  std::vector<Purchase> all;
  for (const Intent& one : ledger_.intents(IntentKind::Purchase)) {
    Purchase purchase{.intent = one.id,
                      .node = one.node,
                      .nonce = Nonce(one.as<PurchaseIntent>().nonce),
                      .at = one.at};
    if (one.state == IntentState::Failed) purchase.state = Bought::Nothing;
    if (one.state == IntentState::Done) {
      purchase.guest = one.outcome.guest_id;
      purchase.state = gone.contains(purchase.guest) ? Bought::Cancelled : Bought::Stands;
      purchase.ready = ready.contains(std::to_string(purchase.guest));
    }
    all.push_back(std::move(purchase));
  }
  return all;
}

std::optional<Purchase> Book::standing(const NodeId& node) const {
  std::optional<Purchase> newest;
  for (Purchase& one : purchases()) {
    const bool counts = one.state == Bought::Unknown || one.state == Bought::Stands;
    if (one.node == node && counts) newest = std::move(one);
  }
  return newest;
}

Result<void> Book::begin(const NodeId& node, const Nonce& nonce, Utc at) {
  auto begun = ledger_.begin({.node = node, .params = PurchaseIntent{nonce.value}, .at = at});
  if (!begun) return std::move(begun).error();
  return {};
}

Result<void> Book::bought(const Purchase& purchase, GuestId guest) {
  return ledger_.end(purchase.intent, IntentState::Done, {.guest_id = guest});
}

Result<void> Book::nothing_bought(const Purchase& purchase, const std::string& words) {
  return ledger_.end(purchase.intent, IntentState::Failed, {.message = words});
}

Result<void> Book::seen_ready(const Purchase& purchase) {
  return ledger_.put({{fact::kGuestWasReady.of(std::to_string(purchase.guest)), true}});
}

Result<void> Book::begin_cancel(const NodeId& node, GuestId guest, Utc at) {
  for (const Intent& one : ledger_.intents(IntentKind::Cancel)) {
    if (one.as<CancelIntent>().guest_id == guest) return {};  // An earlier attempt opened it.
  }
  auto begun = ledger_.begin({.node = node, .params = CancelIntent{guest}, .at = at});
  if (!begun) return std::move(begun).error();
  return {};
}

Result<void> Book::cancelled(GuestId guest) {
  for (const Intent& one : ledger_.intents(IntentKind::Cancel)) {
    if (one.as<CancelIntent>().guest_id == guest && one.state == IntentState::Open) {
      return ledger_.end(one.id, IntentState::Done, {});
    }
  }
  return {};
}

std::set<GuestId> Book::cancelled() const {
  std::set<GuestId> guests;
  for (const Intent& one : ledger_.intents(IntentKind::Cancel)) {
    if (one.state == IntentState::Done) guests.insert(one.as<CancelIntent>().guest_id);
  }
  return guests;
}

bool Book::made_key(const std::string& fingerprint) const {
  return ledger_.get(fact::kOwnsSshKey.of(fingerprint));
}

Result<void> Book::may_make_key(const std::string& fingerprint) {
  return ledger_.put({{fact::kOwnsSshKey.of(fingerprint), true}});
}

Result<void> Book::forget_key(const std::string& fingerprint) {
  return ledger_.put({{fact::kOwnsSshKey.of(fingerprint), kUnset}});
}

}  // namespace skep::coordinator::softlayer
