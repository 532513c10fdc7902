// The copy of the state that a standby has: on the nodes, where it is encrypted, and in its own
// state directory, which has no ledger until it takes over.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "coordinator/state/state_file.h"

namespace skep::coordinator {

/// The key is derived from the coordinator's CURVE key, so replacing that one shuts out whoever has
/// only an old export. `directory` and `facts` are those of a state that has the key.
Result<std::string> seal_copy(const StateFile& state, const std::string& directory);
Result<StateFile> open_copy(std::string_view bytes, const std::string& directory,
                            const Facts& facts);

/// Returns whether `directory` has a standby's copy. That stays if the ledger is created from it.
bool has_been_standby(const std::string& directory);
/// Returns whether `directory` has a standby's copy, and no ledger.
bool is_waiting_standby(const std::string& directory);

/// Fails with Code::NotFound if there is none, and otherwise like decode_state().
Result<StateFile> read_standby_copy(const std::string& directory);

/// Stores the copy and unpacks its files, which the standby needs in order to reach the nodes.
Result<void> save_standby_copy(const std::string& directory, const StateFile& state);

/// Turns a coordinator into a standby that has `state`, or else the copy that it took over from.
/// Its ledger must be closed, and stays in the directory as superseded.db.
Result<void> step_down(const std::string& directory, const std::optional<StateFile>& state);

}  // namespace skep::coordinator
