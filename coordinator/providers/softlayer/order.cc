#include "coordinator/providers/softlayer/order.h"

#include <algorithm>

#include "common/reasons/providers.h"

namespace skep::coordinator::softlayer {
namespace {

bool has_nonce(const Guest& guest, const Nonce& nonce) {
  const auto marker = guest.marker();
  return marker && marker->nonce == nonce;
}

std::string describe_all(const std::vector<Guest>& guests) {
  std::string text;
  for (const Guest& guest : guests) text += (text.empty() ? "" : ", ") + describe(guest);
  return text;
}

Decision blocked(ReasonCode reason, std::string message, Explanation explanation) {
  return {.step = OrderStep::Blocked,
          .message = std::move(message),
          .reason = reason,
          .explanation = std::move(explanation)};
}

Decision wait(std::string message) {
  return {.step = OrderStep::Wait, .guest = {}, .message = std::move(message)};
}

std::string settle_command(const NodeId& node) {
  return "Check the SoftLayer portal, then record what was bought with `skep machine settle " +
         node.value + "`.";
}

std::vector<Guest> guests_with_nonce(const OrderFacts& facts) {
  std::vector<Guest> ours;
  for (const Guest& guest : facts.candidates) {
    if (has_nonce(guest, facts.purchase->nonce)) ours.push_back(guest);
  }
  return ours;
}

/// Decides for a node without a current purchase: order, unless another guest has its name.
Decision decide_new(const OrderFacts& facts) {
  std::vector<Guest> unrecorded;
  std::vector<Guest> foreign;
  for (const Guest& guest : facts.candidates) {
    // If it is still billed, it was not really cancelled: we may have used the wrong account.
    if (facts.cancelled.contains(guest.id) && !guest.billed) continue;
    const auto marker = guest.marker();
    (marker && marker->cluster == facts.cluster ? unrecorded : foreign).push_back(guest);
  }
  if (!unrecorded.empty()) {
    return blocked(
        Reason::MachineNotInLedger,
        "a guest was ordered for cluster " + facts.cluster + " but is not in this ledger",
        {.cause = "The ledger was lost or is outdated, or the guest was abandoned. "
                  "Skep will neither touch it nor order another.",
         .evidence = {describe_all(unrecorded)},
         .fix = {"Run `skep machine orphans`. If the guest is in use, run `skep state adopt`."}});
  }
  const bool owner_unknown =
      std::ranges::any_of(foreign, [](const Guest& guest) { return !guest.user_data; });
  if (owner_unknown) {
    return blocked(Reason::MachineOwnerUnknown,
                   "a guest with this name exists, and its owner is unknown",
                   {.cause = "It may belong to the live cluster if this ledger is outdated. "
                             "Skep will neither touch it nor order another.",
                    .evidence = {"cannot read the user data of " + describe_all(foreign)},
                    .fix = {"Run `skep up` to check again.",
                            "If the guest is unrelated, rename the node in skep.yaml."}});
  }
  if (!foreign.empty()) {
    return blocked(Reason::MachineNameConflict, "an unrelated guest already has this name",
                   {.cause = "The guest was not ordered for this cluster. "
                             "Skep will neither touch it nor order another.",
                    .evidence = {describe_all(foreign) + " lacks this cluster's owner marker"},
                    .fix = {"Rename the node in skep.yaml, or rename the guest."}});
  }
  return {.step = OrderStep::Buy, .guest = {}, .message = "ready to order"};
}

std::string describe_pending_orders(const OrderFacts& facts) {
  std::string text;
  for (const std::string& item : facts.pending_orders) text += ", " + item;
  return text;
}

Decision decide_unknown(const OrderFacts& facts) {
  const std::vector<Guest> ours = guests_with_nonce(facts);
  if (ours.size() == 1)
    return {.step = OrderStep::Adopt, .guest = ours.front(), .message = "found the ordered guest"};
  if (ours.size() > 1) {
    return blocked(
        Reason::DuplicateMachine, "more than one guest matches the same order",
        {.cause = "One guest may be a copy of the other. Skep cannot tell which to use.",
         .evidence = {describe_all(ours)},
         .fix = {settle_command(facts.node), "Then cancel the other with `skep machine cancel " +
                                                 facts.node.value + " --surplus`."}});
  }
  const bool timed_out = facts.polls >= kMinUnknownOrderPolls && facts.age >= kUnknownOrderTimeout;
  if (!timed_out) return wait("the order's outcome is not known yet; searching for the guest");
  std::vector<Guest> unreadable;
  for (const Guest& guest : facts.candidates) {
    if (!guest.user_data) unreadable.push_back(guest);
  }
  const std::string evidence =
      "the order got no clear response " + format_duration(facts.age) + " ago; " +
      std::to_string(facts.polls) + " polls found no matching guest" +
      (unreadable.empty() ? ""
                          : "; the user data of " + describe_all(unreadable) + " cannot be read") +
      describe_pending_orders(facts);
  return blocked(
      Reason::OrderOutcomeUnknown, "the outcome of the order is unknown",
      {.cause = "The guest may still appear and be billed, so Skep will not order another.",
       .evidence = {evidence},
       .fix = {settle_command(facts.node)}});
}

Decision decide_active(const OrderFacts& facts) {
  const auto found = std::ranges::find(facts.candidates, facts.purchase->guest, &Guest::id);
  const std::string id = std::to_string(facts.purchase->guest);
  if (found == facts.candidates.end()) {
    if (facts.age < kListingTimeout)
      return wait("guest " + id + " was ordered and is not listed yet");
    if (!facts.exists)
      return {.step = OrderStep::FetchGuest, .guest = {}, .message = "guest " + id};
    return blocked(
        Reason::MachineNotFound, "the node's guest was not found at SoftLayer",
        {.cause = "The guest was cancelled, its provisioning failed, or the credentials are for "
                  "another account. Skep will not replace it automatically.",
         .evidence = {"guest " + id + " is in the ledger but not in the account"},
         .fix = {"If it is really gone, run `skep machine cancel " + facts.node.value +
                 "`, then `skep up` to order a new one."}});
  }
  const Guest& guest = *found;
  const std::string obstacle = describe_not_idle(guest, facts.private_only);
  if (facts.purchase->ready) {
    if (facts.downtime > (guest.transaction.empty() ? kPowerOnTimeout : kProvisioningTimeout)) {
      return blocked(
          Reason::MachineStartTimedOut, "timed out waiting for the guest to start",
          {.cause =
               "SoftLayer has not started the guest. It is still billed and still has its data.",
           .evidence = {"guest " + id + ": " + obstacle + " for " +
                        format_duration(facts.downtime)},
           .fix = {"Open a SoftLayer support ticket, then run `skep up`.",
                   "To use a new guest instead, run `skep replace " + facts.node.value + "`."}});
    }
    if (guest.halted && guest.transaction.empty()) {
      return {.step = OrderStep::PowerOn, .guest = guest, .message = "powered off"};
    }
    // After provisioning, a transaction such as a reboot does not affect readiness.
    if (guest.running && !guest.private_address.empty()) {
      return {.step = OrderStep::Ready, .guest = guest, .message = guest.transaction};
    }
    return {.step = OrderStep::Wait, .guest = guest, .message = "guest " + id + ": " + obstacle};
  }
  if (obstacle.empty() && facts.idle_polls >= kIdlePollsForReady) {
    return {.step = OrderStep::Ready, .guest = guest, .message = ""};
  }
  const std::string progress =
      obstacle.empty() ? "confirming that provisioning has finished" : obstacle;
  if (facts.age > kProvisioningTimeout) {
    return blocked(
        Reason::MachineProvisioningTimedOut, "timed out waiting for the guest to be provisioned",
        {.cause = "Provisioning is stuck at SoftLayer. The guest is being billed.",
         .evidence = {"guest " + id + ": " + progress + ", " + format_duration(facts.age) +
                      " after its order"},
         .fix = {"Open a SoftLayer support ticket, then run `skep up`.",
                 "To give up on this guest, run `skep machine cancel " + facts.node.value + "`."}});
  }
  return {.step = OrderStep::Wait,
          .guest = guest,
          .message =
              "guest " + id + ": " + progress + ", ordered " + format_duration(facts.age) + " ago"};
}

}  // namespace

std::string describe(const Guest& guest) {
  std::string text = "guest " + std::to_string(guest.id) + " (" + guest.name();
  if (!guest.datacenter.empty()) text += " in " + guest.datacenter;
  if (!guest.private_address.empty()) text += ", " + guest.private_address;
  return text + ")";
}

bool may_run(const OrderFacts& facts) {
  if (!facts.purchase || facts.purchase->state != PurchaseState::Active) return false;
  const auto found = std::ranges::find(facts.candidates, facts.purchase->guest, &Guest::id);
  if (found != facts.candidates.end()) return found->provisioned && !found->halted;
  return facts.purchase->ready && facts.exists.value_or(true);
}

std::vector<Guest> duplicate_guests(const OrderFacts& facts) {
  std::vector<Guest> duplicates;
  if (!facts.purchase || facts.purchase->guest == 0) return duplicates;
  for (Guest& guest : guests_with_nonce(facts)) {
    if (guest.id != facts.purchase->guest) duplicates.push_back(std::move(guest));
  }
  return duplicates;
}

Decision decide(const OrderFacts& facts) {
  if (!facts.listed)
    return {.step = OrderStep::Refresh, .guest = {}, .message = "listing guests at SoftLayer"};
  if (!facts.purchase) return decide_new(facts);
  if (facts.purchase->state == PurchaseState::Unknown) return decide_unknown(facts);
  return decide_active(facts);
}

}  // namespace skep::coordinator::softlayer
