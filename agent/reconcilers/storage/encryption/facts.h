// Observes the LUKS2 container on the data disk, and the keys that the node can get.

#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agent/reconcilers/shared/disk_claim.h"
#include "agent/reconcilers/shared/luks.h"
#include "protocol/spec/encryption.h"

namespace skep::agent::encryption {

struct Header {
  std::set<int> slots;               // The key slots that are in use.
  std::vector<int> orphaned_tokens;  // Clevis's tokens whose key slot is gone.
  bool operator==(const Header&) const = default;
};

/// Parses the output of `cryptsetup luksDump`. Its JSON form needs cryptsetup 2.4.
Header parse_header(std::string_view dump);

struct Facts {
  std::optional<Claim> claim;
  std::string device;  // The data partition. Empty unless the disk is attached and encrypted.
  Bytes sector{};
  bool is_open = false;
  std::vector<std::string> key_files{};  // The entries of luks::kKeyDirectory.

  // Only if there is a `device`.
  DiskProbeResult partition{};
  std::optional<Header> header{};  // Unset if it cannot be read.
  /// Only while the container is locked, or a key has to be added without a passphrase.
  luks::UnlockKeys unlock_keys{};
  /// By URL: why a binding that is missing cannot be made now.
  std::map<std::string, std::string> unusable_servers{};
};

std::vector<Effect> probes();
/// Contacts no Tang server while the container is open and has all of its keys.
std::vector<Effect> follow_up_probes(const protocol::EncryptionSpec& spec,
                                     std::span<const EffectResult> results);
Result<Facts> read(const protocol::EncryptionSpec& spec, std::span<const EffectResult> results);

}  // namespace skep::agent::encryption
