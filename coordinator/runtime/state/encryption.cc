#include "coordinator/runtime/state/encryption.h"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <vector>

#include "common/check.h"
#include "common/explanation.h"
#include "common/reasons/state.h"
#include "common/units.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kEncryptedHeader = "skep encrypted state 1\n";
constexpr std::size_t kSaltOffset = kEncryptedHeader.size();
constexpr std::size_t kNonceOffset = kSaltOffset + crypto_pwhash_SALTBYTES;
constexpr std::size_t kBoxOffset = kNonceOffset + crypto_secretbox_NONCEBYTES;
constexpr std::size_t kEncryptionOverhead = kBoxOffset + crypto_secretbox_MACBYTES;

/// libsodium's "moderate" cost. It is spelled out because it is part of the format.
constexpr unsigned kArgonPasses = 3;
constexpr Bytes kArgonMemory = mib(256);

using Octets = std::vector<unsigned char>;
using ExportKey = std::array<unsigned char, crypto_secretbox_KEYBYTES>;

Result<ExportKey> derive_export_key(const Secret& passphrase, const Octets& file) {
  ExportKey key{};
  if (crypto_pwhash(key.data(), key.size(), passphrase.reveal().data(), passphrase.reveal().size(),
                    &file[kSaltOffset], kArgonPasses, kArgonMemory.count,
                    crypto_pwhash_ALG_ARGON2ID13) == 0) {
    return key;
  }
  return Error{Code::Unavailable,
               "an encrypted export needs " + format_bytes(kArgonMemory) + " of free memory"};
}

Error decryption_error() {
  return refusal(Reason::DecryptionFailed, "cannot decrypt the export; nothing was changed",
                 {.cause = "The passphrase is wrong, or the file was modified or truncated.",
                  .fix = {"Try again with the right passphrase, or with another copy of the file.",
                          "skep state adopt  # rebuilds the state from the nodes instead"}});
}

}  // namespace

bool is_encrypted_export(std::string_view bytes) {
  return bytes.starts_with(kEncryptedHeader);
}

Result<std::string> encrypt_export(std::string_view text, const Secret& passphrase) {
  CHECK(sodium_init() >= 0, "cannot initialize libsodium");
  Octets file(kEncryptionOverhead + text.size());
  std::ranges::copy(kEncryptedHeader, file.begin());
  randombytes_buf(&file[kSaltOffset], kBoxOffset - kSaltOffset);
  ASSIGN_OR_RETURN(const auto key, derive_export_key(passphrase, file));
  const Octets plain(text.begin(), text.end());
  CHECK(crypto_secretbox_easy(&file[kBoxOffset], plain.data(), plain.size(), &file[kNonceOffset],
                              key.data()) == 0,
        "cannot encrypt the export");
  return std::string(file.begin(), file.end());
}

Result<std::string> decrypt_export(std::string_view bytes, const Secret& passphrase) {
  CHECK(sodium_init() >= 0, "cannot initialize libsodium");
  if (!is_encrypted_export(bytes) || bytes.size() < kEncryptionOverhead) return decryption_error();
  const Octets file(bytes.begin(), bytes.end());
  ASSIGN_OR_RETURN(const auto key, derive_export_key(passphrase, file));
  Octets plain(file.size() - kEncryptionOverhead);
  if (crypto_secretbox_open_easy(plain.data(), &file[kBoxOffset], file.size() - kBoxOffset,
                                 &file[kNonceOffset], key.data()) != 0) {
    return decryption_error();
  }
  return std::string(plain.begin(), plain.end());
}

}  // namespace skep::coordinator
