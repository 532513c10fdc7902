// The ledger writes with which `skep state adopt` begins and ends. `directory` is the state
// directory.

#pragma once

#include <string>

#include "coordinator/state/state_file.h"

namespace skep::coordinator {

/// Imports `state`, which was rebuilt from the nodes, and marks the adoption as unfinished. Returns
/// the new term. The caller must hold the coordinator lock.
Result<Term> create_adopted_ledger(const std::string& directory, StateFile state);

/// Removes that mark.
Result<void> complete_adoption(const std::string& directory);

}  // namespace skep::coordinator
