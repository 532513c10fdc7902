// Exports a cluster's state from its state directory, and imports it into another.

#pragma once

#include <string>

#include "common/ids.h"
#include "common/random.h"
#include "common/result.h"
#include "coordinator/runtime/state/state_file.h"

namespace skep::coordinator {

/// Returns the content of `ledger` and of the exportable files in `directory`.
Result<StateFile> export_state(const std::string& directory, const std::string& cluster,
                               const Ledger& ledger, Utc now);

/// Writes the files first and the ledger last, so an interrupted import can be repeated. Raises the
/// term and creates a new instance ID, so that agents reject the original ledger, and returns the
/// new term. Fails with Reason::LedgerExists if `directory` already has a ledger.
Result<Term> import_state(const std::string& directory, const StateFile& state, Random& random);

}  // namespace skep::coordinator
