// Seals a state export to the recovery key, with libsodium's crypto_box_seal (X25519 and
// XSalsa20-Poly1305).
//
// The coordinator keeps only the public half, here called the sealing key. It is a secret too:
// nodes can write to the repository, and one that had the sealing key could forge a state.

#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "common/secret.h"
#include "coordinator/state/state_file.h"
#include "protocol/backup/state.h"

namespace skep::coordinator {

/// Where the sealing key is stored within the state directory.
inline constexpr const char* kSealingKeyFile = "/secrets/sealing_key";

/// Both halves have 32 bytes, in base64.
struct RecoveryKey {
  Secret sealing_key;
  Secret opening_key;
};

/// Returns the text of a new key file, which is a single line.
Secret generate_recovery_key();

/// Fails with Reason::RecoveryKeyInvalid.
Result<RecoveryKey> parse_recovery_key(std::string_view text);

/// Returns 16 hex digits that identify a key and reveal nothing about it.
std::string recovery_key_id(const Secret& sealing_key);

/// Fails with Reason::RecoveryKeyInvalid if `sealing_key` is malformed.
Result<protocol::SealedState> seal_state(const StateFile& state, const Secret& sealing_key);

/// Fails with Reason::DecryptionFailed if `sealed` was modified or is for another key, and
/// otherwise like decode_state().
Result<StateFile> open_sealed_state(const protocol::SealedState& sealed, const RecoveryKey& key);

}  // namespace skep::coordinator
