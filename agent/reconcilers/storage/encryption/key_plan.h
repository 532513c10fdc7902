// Compares the keys that an encrypted disk has with those that the spec asks for.

#pragma once

#include <optional>
#include <vector>

#include "agent/reconcilers/shared/disk_claim.h"
#include "protocol/spec/encryption.h"

namespace skep::agent::encryption {

/// Returns the keys to add, without their slots: each recovery passphrase of the spec, and a key
/// file or the Tang bindings for the newest of them.
std::vector<DiskKey> missing_keys(const Claim& claim, const protocol::EncryptionSpec& spec);

/// Returns the claim's keys without those that the spec no longer asks for. Removes none while any
/// is missing, so the disk always has a key that works.
std::vector<DiskKey> keys_to_keep(const Claim& claim, const protocol::EncryptionSpec& spec);

/// Returns the passphrase with this ID, if the coordinator has sent it since the agent started.
std::optional<Secret> find_passphrase(const protocol::EncryptionSpec& spec, const std::string& id);
/// Returns a passphrase of the spec that the disk has, if any.
std::optional<Secret> enrolled_passphrase(const Claim& claim, const protocol::EncryptionSpec& spec);

}  // namespace skep::agent::encryption
