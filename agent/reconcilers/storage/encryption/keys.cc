#include "agent/reconcilers/storage/encryption/keys.h"

#include <algorithm>

#include "agent/reconcilers/storage/encryption/key_plan.h"
#include "common/sha256.h"
#include "common/strings.h"

namespace skep::agent::encryption {
namespace {

constexpr int kSlotCount = 32;

ReplaceFile record_keys(Claim claim, std::vector<DiskKey> keys) {
  claim.keys = std::move(keys);
  return write_claim(claim);
}

bool is_recorded(const Facts& facts, int slot) {
  return std::ranges::count(facts.claim->keys, slot, &DiskKey::slot) > 0;
}

std::optional<int> free_slot(const Header& header) {
  for (int slot = kFirstSlot; slot < kSlotCount; ++slot) {
    if (!header.slots.contains(slot)) return slot;
  }
  return std::nullopt;
}

Change erase_slot(const Facts& facts, int slot) {
  const std::string number = std::to_string(slot);
  return {"erase key slot " + number,
          luks::cryptsetup({"luksKillSlot", "--batch-mode", facts.device, number})};
}

/// Each key that was added but could not be recorded has used up a slot.
std::optional<Change> reclaim_slot(const Facts& facts) {
  if (facts.claim->keys.empty()) return std::nullopt;
  for (int slot = kSlotCount - 1; slot >= kFirstSlot; --slot) {
    if (!is_recorded(facts, slot)) return erase_slot(facts, slot);
  }
  return std::nullopt;
}

/// Returns a key that the disk has. If the claim has lost track of them, as after a restore of the
/// system disk, the coordinator's passphrase is the best guess.
std::optional<Secret> existing_key(const Facts& facts, const protocol::EncryptionSpec& spec) {
  if (auto passphrase = enrolled_passphrase(*facts.claim, spec)) return passphrase;
  if (facts.unlock_keys.newest || spec.recovery_keys.empty()) return facts.unlock_keys.newest;
  return find_passphrase(spec, spec.recovery_keys.front().id);
}

/// Returns the change that puts `key` into the header, or nullopt if that is impossible now.
std::optional<Change> enroll(const Facts& facts, const protocol::EncryptionSpec& spec,
                             const DiskKey& key, const Secret& existing) {
  const std::string slot = std::to_string(key.slot);
  if (key.kind == DiskKey::Kind::Tang) {
    if (facts.unusable_servers.contains(key.url)) return std::nullopt;
    // With -y, Clevis would not check the thumbprint.
    return Change{"bind the disk to " + key.url,
                  luks::with_clevis({"clevis", "luks", "bind", "-d", facts.device, "-s", slot, "-k",
                                     "-", "tang", luks::tang_pin(key.url, key.thumbprint)},
                                    existing)};
  }
  const auto passphrase = find_passphrase(spec, key.id);
  if (!passphrase) return std::nullopt;
  const bool is_file = key.kind == DiskKey::Kind::File;
  // A reconciler has no random source. The passphrase cannot be computed from this key.
  const Secret secret = is_file ? Secret(sha256(passphrase->reveal() + " key file")) : *passphrase;
  Change change{.description = is_file ? "add a key file" : "add the recovery passphrase",
                .effect = luks::add_key(facts.device, key.slot, secret, existing),
                .followed_by = {luks::cryptsetup(
                    {"open", "--test-passphrase", "--key-slot", slot, facts.device}, secret)}};
  if (is_file)
    change.followed_by.emplace_back(ReplaceFile{luks::key_path(key.slot), secret.reveal(), 0600});
  return change;
}

}  // namespace

std::optional<Change> forget_lost_keys(const Facts& facts) {
  std::vector<DiskKey> keys = facts.claim->keys;
  const auto is_lost = [&](const DiskKey& key) {
    return !facts.header->slots.contains(key.slot) ||
           (key.kind == DiskKey::Kind::File &&
            !contains(facts.key_files, std::to_string(key.slot)));
  };
  if (std::erase_if(keys, is_lost) == 0) return std::nullopt;
  return Change{"forget the keys that are lost", record_keys(*facts.claim, std::move(keys))};
}

std::optional<Change> add_missing_key(const Facts& facts, const protocol::EncryptionSpec& spec) {
  const auto existing = existing_key(facts, spec);
  const auto slot = free_slot(*facts.header);
  if (!existing) return std::nullopt;
  for (DiskKey key : missing_keys(*facts.claim, spec)) {
    if (!slot) return reclaim_slot(facts);
    key.slot = *slot;
    auto change = enroll(facts, spec, key, *existing);
    if (!change) continue;
    std::vector<DiskKey> keys = facts.claim->keys;
    keys.push_back(key);
    change->followed_by.emplace_back(record_keys(*facts.claim, std::move(keys)));
    return change;
  }
  return std::nullopt;
}

std::optional<Change> remove_old_key(const Facts& facts, const protocol::EncryptionSpec& spec) {
  if (spec.recovery_keys.empty()) return std::nullopt;
  if (auto keys = keys_to_keep(*facts.claim, spec); keys != facts.claim->keys)
    return Change{"retire the old keys", record_keys(*facts.claim, std::move(keys))};
  for (const int slot : facts.header->slots) {
    if (slot >= kFirstSlot && !is_recorded(facts, slot)) return erase_slot(facts, slot);
  }
  for (const int token : facts.header->orphaned_tokens) {
    return Change{"remove an old binding", luks::cryptsetup({"token", "remove", "--token-id",
                                                             std::to_string(token), facts.device})};
  }
  for (const std::string& name : facts.key_files) {
    if (const auto slot = parse_integer<int>(name); slot && !is_recorded(facts, *slot))
      return Change{"remove an old key file", RemoveFile{luks::key_path(*slot)}};
  }
  return std::nullopt;
}

}  // namespace skep::agent::encryption
