#include "coordinator/providers/softlayer/account.h"

#include <algorithm>
#include <map>

#include "common/explanation.h"
#include "common/machine_name.h"
#include "common/reasons/providers.h"
#include "coordinator/providers/softlayer/order.h"

namespace skep::coordinator::softlayer {
namespace {

Result<void> record_adopted(OrderJournal& journal, const CancelTarget& target, Utc now) {
  auto result = journal.begin_purchase(target.node, target.nonce, now);
  if (result) result = journal.record_bought(journal.purchases().back(), target.id);
  if (result) result = journal.record_ready(journal.purchases().back());
  return result;
}

}  // namespace

Result<std::vector<BilledGuest>> Account::to_billed(
    const Result<std::vector<CancelTarget>>& targets) const {
  if (!targets) return targets.error();
  std::vector<BilledGuest> guests;
  for (const CancelTarget& target : *targets) {
    guests.push_back({.machine = access_.to_machine(target.node, target.guest),
                      .id = target.id,
                      .description = describe(target.guest),
                      .gone = target.gone,
                      .nonce = target.nonce.value});
  }
  return guests;
}

Result<void> Account::cancel(const BilledGuest& guest) {
  return canceller_.cancel(
      {.node = guest.machine.node, .id = guest.id, .nonce = Nonce(guest.nonce), .guest = {}});
}

Result<Inventory> Account::discover(std::span<const NodeConfig> nodes, Utc now) {
  ASSIGN_OR_RETURN(const auto targets, canceller_.find_orphans());
  // Only the order journal knows its format, so let it write to a temporary ledger.
  const auto ledger = make_memory_ledger();
  OrderJournal journal(*ledger);
  Inventory inventory;
  std::map<NodeId, std::string> descriptions;
  for (const CancelTarget& target : targets) {
    if (std::ranges::count(nodes, configured_name(target.node), &NodeConfig::name) == 0) continue;
    const auto [first, is_new] = descriptions.emplace(target.node, describe(target.guest));
    if (!is_new) {
      return refusal(Reason::DuplicateMachine,
                     "two guests were ordered for " + target.node.value + ": " + first->second +
                         " and " + describe(target.guest),
                     {.fix = {"skep machine orphans  # find the unused one, then cancel it"}});
    }
    RETURN_IF_ERROR(record_adopted(journal, target, now));
    inventory.machines.push_back(access_.to_machine(target.node, target.guest));
    inventory.machines.back().running = target.guest.running;
  }
  if (const auto key = access_.public_key(); key && access_.uses_generated_key()) {
    RETURN_IF_ERROR(journal.record_key(key->fingerprint));
  }
  inventory.facts = ledger->facts().to_updates();
  inventory.intents = ledger->intents();
  return inventory;
}

}  // namespace skep::coordinator::softlayer
