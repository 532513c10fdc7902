#include "coordinator/runtime/state/adopt_guests.h"

#include "coordinator/model/ledger.h"
#include "coordinator/providers/softlayer/order_journal.h"

namespace skep::coordinator {

Result<void> adopt_guests(StateFile& state, std::span<const softlayer::CancelTarget> guests,
                          const std::string& key_fingerprint) {
  // Only the order journal knows its format, so let it write to a temporary ledger.
  const auto ledger = make_memory_ledger();
  softlayer::OrderJournal journal(*ledger);
  for (const softlayer::CancelTarget& guest : guests) {
    if (auto started = journal.begin_purchase(guest.node, guest.nonce, state.at); !started)
      return started;
    const auto order = journal.current_purchase(guest.node);
    if (!order)
      return Error{Code::Internal, "the journal has no active order for " + guest.node.value};
    if (auto bought = journal.record_bought(*order, guest.id); !bought) return bought;
    const auto bought = journal.current_purchase(guest.node);
    if (!bought)
      return Error{Code::Internal, "the journal has no active order for " + guest.node.value};
    if (auto ready = journal.record_ready(*bought); !ready) return ready;
  }
  if (!key_fingerprint.empty()) {
    if (auto recorded = journal.record_key(key_fingerprint); !recorded) return recorded;
  }
  state.facts.apply(ledger->facts().to_updates());
  const std::vector<Intent> intents = ledger->intents();
  state.intents.insert(state.intents.end(), intents.begin(), intents.end());
  return {};
}

}  // namespace skep::coordinator
