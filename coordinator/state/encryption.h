// Encrypts a state export with a passphrase, as libsodium's manual describes: crypto_pwhash
// (Argon2id, 3 passes over 256 MiB) derives a key for crypto_secretbox (XSalsa20-Poly1305).
//
// The file is the line "skep encrypted state 1", a 16-byte salt, a 24-byte nonce and the box.

#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "common/secret.h"

namespace skep::coordinator {

bool is_encrypted_export(std::string_view bytes);

/// Takes about a second. Fails with Code::Unavailable if there is not enough memory.
Result<std::string> encrypt_export(std::string_view text, const Secret& passphrase);

/// The inverse of encrypt_export(). Also fails, with Reason::DecryptionFailed, if the passphrase is
/// wrong or `bytes` were modified. The two cannot be told apart.
Result<std::string> decrypt_export(std::string_view bytes, const Secret& passphrase);

/// Like the above, for the copies on the nodes. They have no header and no salt, and the key is the
/// BLAKE2b hash of `secret`, which must be random.
std::string encrypt_copy(std::string_view text, const Secret& secret);
Result<std::string> decrypt_copy(std::string_view bytes, const Secret& secret);

}  // namespace skep::coordinator
