#include "agent/reconcilers/storage/encryption/key_plan.h"

#include <algorithm>

namespace skep::agent::encryption {
namespace {

using Kind = DiskKey::Kind;

bool includes(const std::vector<DiskKey>& keys, DiskKey sought) {
  return std::ranges::any_of(keys, [&](const DiskKey& key) {
    sought.slot = key.slot;
    return key == sought;
  });
}

/// Returns the ways in which the node should unlock the disk, without their IDs.
std::vector<DiskKey> unlock_methods(const Claim& claim, const protocol::EncryptionSpec& spec) {
  std::vector<DiskKey> methods;
  if (spec.mode == protocol::Encryption::Tang) {
    for (const auto& [url, thumbprint] : spec.tang)
      methods.push_back({.kind = Kind::Tang, .url = url, .thumbprint = thumbprint});
  } else if (spec.mode == protocol::Encryption::None) {
    for (const DiskKey& key : claim.keys) {
      const DiskKey method{.kind = key.kind, .url = key.url, .thumbprint = key.thumbprint};
      if (key.unlocks() && !includes(methods, method)) methods.push_back(method);
    }
  }
  if (methods.empty()) methods.push_back({.kind = Kind::File});
  return methods;
}

std::vector<DiskKey> wanted_keys(const Claim& claim, const protocol::EncryptionSpec& spec) {
  if (spec.recovery_keys.empty()) return claim.keys;
  std::vector<DiskKey> keys;
  for (const protocol::RecoveryKey& recovery : spec.recovery_keys)
    keys.push_back({.kind = Kind::Recovery, .id = recovery.id});
  for (DiskKey method : unlock_methods(claim, spec)) {
    method.id = spec.recovery_keys.back().id;
    keys.push_back(method);
  }
  return keys;
}

}  // namespace

std::vector<DiskKey> missing_keys(const Claim& claim, const protocol::EncryptionSpec& spec) {
  std::vector<DiskKey> keys = wanted_keys(claim, spec);
  std::erase_if(keys, [&](const DiskKey& key) { return includes(claim.keys, key); });
  return keys;
}

std::vector<DiskKey> keys_to_keep(const Claim& claim, const protocol::EncryptionSpec& spec) {
  std::vector<DiskKey> keys = claim.keys;
  if (!missing_keys(claim, spec).empty()) return keys;
  const std::vector<DiskKey> wanted = wanted_keys(claim, spec);
  std::erase_if(keys, [&](const DiskKey& key) { return !includes(wanted, key); });
  return keys;
}

std::optional<Secret> find_passphrase(const protocol::EncryptionSpec& spec, const std::string& id) {
  const auto found = std::ranges::find(spec.recovery_keys, id, &protocol::RecoveryKey::id);
  if (found == spec.recovery_keys.end() || found->passphrase.empty()) return std::nullopt;
  return found->passphrase;
}

std::optional<Secret> enrolled_passphrase(const Claim& claim,
                                          const protocol::EncryptionSpec& spec) {
  for (const DiskKey& key : claim.keys) {
    if (key.kind != Kind::Recovery) continue;
    if (auto passphrase = find_passphrase(spec, key.id)) return passphrase;
  }
  return std::nullopt;
}

}  // namespace skep::agent::encryption
