#include "coordinator/providers/softlayer/order.h"

#include <algorithm>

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

Decision blocked(Reason reason, std::string message, Explanation explanation) {
  return {.step = OrderStep::Blocked,
          .message = std::move(message),
          .reason = reason,
          .explanation = std::move(explanation)};
}

Decision wait(std::string message) {
  return {.step = OrderStep::Wait, .guest = {}, .message = std::move(message)};
}

std::string settle_command(const NodeId& node) {
  return "skep settle " + node.value + "   (says that it was not bought, or which guest it is)";
}

std::vector<Guest> guests_with_nonce(const OrderFacts& facts) {
  std::vector<Guest> ours;
  for (const Guest& guest : facts.candidates) {
    if (has_nonce(guest, facts.purchase->nonce)) ours.push_back(guest);
  }
  return ours;
}

/// Nothing was ever ordered, or what was is cancelled: who else is there?
Decision decide_new(const OrderFacts& facts) {
  std::vector<Guest> unrecorded;
  std::vector<Guest> foreign;
  for (const Guest& guest : facts.candidates) {
    // Billed after that it lives on: the credentials were another account's then, say.
    if (facts.cancelled.contains(guest.id) && !guest.billed) continue;
    const auto marker = guest.marker();
    (marker && marker->cluster == facts.cluster ? unrecorded : foreign).push_back(guest);
  }
  if (!unrecorded.empty()) {
    return blocked(Reason::MachineNotInLedger,
                "a guest bears the mark of " + facts.cluster + " and is not in this ledger",
                {.cause = "the ledger is an older one or was lost, or that guest was given up: "
                          "not touched, and none is ordered beside it",
                 .evidence = {describe_all(unrecorded)},
                 .fix = {"skep orphans   (is it the living cluster? then `skep adopt`)"}});
  }
  const bool owner_unknown =
      std::ranges::any_of(foreign, [](const Guest& guest) { return !guest.user_data; });
  if (owner_unknown) {
    return blocked(Reason::MachineOwnerUnknown, "another guest has this name",
                {.cause = "it may be the living cluster's, where the ledger is an older one: not "
                          "touched, and none is ordered beside it",
                 .evidence = {describe_all(foreign) + ", and no user data, where our mark would stand"},
                 .fix = {"skep up   (reads it again)",
                         "if it is somebody else's for certain: name the node otherwise"}});
  }
  if (!foreign.empty()) {
    return blocked(Reason::MachineNameConflict, "another guest has this name",
                {.cause = "it is somebody else's: neither taken nor cancelled, and none is ordered "
                          "beside it",
                 .evidence = {describe_all(foreign) + ", without our mark"},
                 .fix = {"name the node otherwise, or rename that guest"}});
  }
  return {.step = OrderStep::Buy, .guest = {}, .message = "no guest bears this name"};
}

std::string describe_pending_orders(const OrderFacts& facts) {
  std::string text;
  for (const std::string& item : facts.pending_orders) text += ", " + item;
  return text;
}

Decision decide_unknown(const OrderFacts& facts) {
  const std::vector<Guest> ours = guests_with_nonce(facts);
  if (ours.size() == 1) return {.step = OrderStep::Adopt, .guest = ours.front(), .message = "found again"};
  if (ours.size() > 1) {
    return blocked(Reason::DuplicateMachine, "two guests bear the nonce of one order",
                {.cause = "one is surplus, perhaps a copy of the other; both are left alone",
                 .evidence = {describe_all(ours)},
                 .fix = {settle_command(facts.node),
                         "skep cancel " + facts.node.value + " --surplus   then ends the other"}});
  }
  const bool timed_out = facts.polls >= kMinUnknownOrderPolls && facts.age >= kUnknownOrderTimeout;
  if (!timed_out) return wait("what became of its order is not known yet; looks for the guest");
  std::vector<Guest> unreadable;
  for (const Guest& guest : facts.candidates) {
    if (!guest.user_data) unreadable.push_back(guest);
  }
  const std::string evidence =
      "the order of " + format_duration(facts.age) + " ago had no clear answer; " +
      std::to_string(facts.polls) + " looks found no guest with its nonce" +
      (unreadable.empty() ? "" : "; of " + describe_all(unreadable) + " the user data cannot be read") +
      describe_pending_orders(facts);
  return blocked(Reason::OrderOutcomeUnknown, "nobody knows whether its order was carried out",
              {.cause = "it may still come and be billed; none is ordered in its place",
               .evidence = {evidence},
               .fix = {settle_command(facts.node)}});
}

Decision decide_active(const OrderFacts& facts) {
  const auto found = std::ranges::find(facts.candidates, facts.purchase->guest, &Guest::id);
  const std::string id = std::to_string(facts.purchase->guest);
  if (found == facts.candidates.end()) {
    if (facts.age < kListingTimeout) return wait("guest " + id + " was ordered and is not listed yet");
    if (!facts.exists) return {.step = OrderStep::FetchGuest, .guest = {}, .message = "guest " + id};
    return blocked(Reason::MachineNotFound, "its guest is gone",
                {.cause = "somebody cancelled it, its order died, or these credentials are of "
                          "another account, where it lives on; none is ordered in its place",
                 .evidence = {"guest " + id + " is in the ledger, and not at SoftLayer"},
                 .fix = {"skep cancel " + facts.node.value + "   (forgets it)",
                         "skep up   (then orders another)"}});
  }
  const Guest& guest = *found;
  const std::string obstacle = describe_not_idle(guest, facts.private_only);
  if (facts.purchase->ready) {
    if (facts.downtime > (guest.transaction.empty() ? kPowerOnTimeout : kProvisioningTimeout)) {
      return blocked(Reason::MachineStartTimedOut, "its guest does not come on",
                  {.cause = "it is billed, and its data are on it",
                   .evidence = {"guest " + id + ": " + obstacle + ", for " + format_duration(facts.downtime)},
                   .fix = {"a ticket at SoftLayer, then skep up",
                           "skep replace " + facts.node.value + "   (goes on with another)"}});
    }
    if (guest.halted && guest.transaction.empty()) {
      return {.step = OrderStep::PowerOn, .guest = guest, .message = "is switched off"};
    }
    // Once ready, a transaction is a reboot or a change: it goes by.
    if (guest.running && !guest.private_address.empty()) {
      return {.step = OrderStep::Ready, .guest = guest, .message = guest.transaction};
    }
    return {.step = OrderStep::Wait, .guest = guest, .message = "guest " + id + ": " + obstacle};
  }
  if (obstacle.empty() && facts.idle_polls >= kIdlePollsForReady) {
    return {.step = OrderStep::Ready, .guest = guest, .message = ""};
  }
  const std::string progress = obstacle.empty() ? "rests between two transactions" : obstacle;
  if (facts.age > kProvisioningTimeout) {
    return blocked(
        Reason::MachineProvisioningTimedOut, "its guest does not become ready",
        {.cause = "it hangs at SoftLayer, and is billed",
         .evidence = {"guest " + id + ": " + progress + ", " + format_duration(facts.age) + " after its order"},
         .fix = {"a ticket there, then skep up", "skep cancel " + facts.node.value}});
  }
  return {.step = OrderStep::Wait,
          .guest = guest,
          .message = "guest " + id + ": " + progress + ", ordered " + format_duration(facts.age) + " ago"};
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
  if (!facts.listed) return {.step = OrderStep::Refresh, .guest = {}, .message = "looks at SoftLayer"};
  if (!facts.purchase) return decide_new(facts);
  if (facts.purchase->state == PurchaseState::Unknown) return decide_unknown(facts);
  return decide_active(facts);
}

}  // namespace skep::coordinator::softlayer
