// Adds and removes the keys of an encrypted disk, one change at a time.
//
// A key is recorded in the claim after it was added to the header, and forgotten before it is
// removed from there. A slot of Skep's that the claim does not list is therefore never needed.

#pragma once

#include <optional>

#include "agent/reconcilers/reconciler.h"
#include "agent/reconcilers/storage/encryption/facts.h"

namespace skep::agent::encryption {

/// Skep uses the slots from this one on. cryptsetup gives an operator's own keys the lowest ones.
inline constexpr int kFirstSlot = 8;

/// All of these require `facts.header`.

/// Returns the change that forgets the keys whose slot or file is gone, so that they are replaced.
std::optional<Change> forget_lost_keys(const Facts& facts);
/// Returns the change for the first missing key that can be added now.
std::optional<Change> add_missing_key(const Facts& facts, const protocol::EncryptionSpec& spec);
/// Returns the next step in removing the keys that have been replaced. Requires that none is
/// missing.
std::optional<Change> remove_old_key(const Facts& facts, const protocol::EncryptionSpec& spec);

}  // namespace skep::agent::encryption
