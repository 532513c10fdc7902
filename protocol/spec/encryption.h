// The part of a node spec that says how the data disk is encrypted and unlocked.

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "common/secret.h"
#include "protocol/encoding/enum_names.h"

namespace skep::protocol {

/// Where a node gets the key with which it unlocks its data disk.
enum class Encryption : std::uint8_t { None, SystemDisk, Tang };

constexpr EnumNames<3> enum_names(Encryption) {
  return {"none", "system-disk", "tang"};
}

/// Each needs two of the 32 key slots of LUKS2 during a rotation.
inline constexpr std::size_t kMaxTangServers = 8;

/// One version of a node's recovery passphrase.
struct RecoveryKey {
  std::string id;     // Public. It changes with the passphrase.
  Secret passphrase;  // Empty in a spec that was read from the node's own disk.
  bool operator==(const RecoveryKey&) const = default;
};

struct EncryptionSpec {
  /// With None, a disk that is encrypted already stays so, and keeps its way of unlocking.
  Encryption mode = Encryption::None;
  /// By URL: the thumbprint of the server's signing key. Any one server unlocks the disk.
  std::map<std::string, std::string> tang{};
  /// Oldest first. There are two during a rotation.
  std::vector<RecoveryKey> recovery_keys{};

  /// Call this before the spec is stored on the node. Otherwise its system disk would unlock its
  /// data disk without any Tang server.
  void forget_passphrases();
  bool operator==(const EncryptionSpec&) const = default;
};

/// Derives the key of one machine from the cluster's secret, which no node gets.
RecoveryKey recovery_key(const Secret& cluster_secret, const NodeId& machine);

/// Accepts "http://HOST[:PORT][/PATH]" or the same with https, without a final slash.
bool is_tang_url(std::string_view text);
/// Accepts what `tang-show-keys` prints: a SHA-256 or SHA-1 digest in base64url (RFC 7638).
bool is_tang_thumbprint(std::string_view text);

}  // namespace skep::protocol
