// Exports a cluster's state from its state directory, and imports it into another.

#pragma once

#include <string>

#include "common/ids.h"
#include "common/random.h"
#include "common/result.h"
#include "coordinator/state/state_file.h"

namespace skep::coordinator {

/// Returns the content of `ledger` and of the exportable files in `directory`.
Result<StateFile> export_state(const std::string& directory, const std::string& cluster,
                               const Ledger& ledger, Utc now,
                               std::size_t max_events = kMaxEventsPerResponse);

/// Writes `state` into `directory`. The ledger (the coordinator's database) is written last, so an
/// interrupted import can be repeated. The copy gets a new instance ID and a higher term, which is
/// returned. Agents obey only the highest term that they have seen, so they then reject the
/// original ledger. Fails with Reason::LedgerExists if `directory` already has a ledger.
/// `changes` are applied to the imported facts, and may raise the term further.
Result<Term> import_state(const std::string& directory, const StateFile& state, Random& random,
                          const FactUpdates& changes = {});

/// Writes only the files of `state` into `directory`.
Result<void> write_state_files(const std::string& directory, const StateFile& state);

/// Returns a digest that ignores the time, the events, and the facts that are not is_lasting().
std::string lasting_digest(StateFile state);

}  // namespace skep::coordinator
