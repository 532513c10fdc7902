#include "coordinator/state/encryption.h"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "common/check.h"
#include "common/explanation.h"
#include "common/reasons/state.h"
#include "common/units.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kEncryptedHeader = "skep encrypted state 1\n";
constexpr std::size_t kNonceOffset = kEncryptedHeader.size() + crypto_pwhash_SALTBYTES;
constexpr std::size_t kSealOverhead = crypto_secretbox_NONCEBYTES + crypto_secretbox_MACBYTES;

/// libsodium's "moderate" cost. It is spelled out because it is part of the format.
constexpr unsigned kArgonPasses = 3;
constexpr Bytes kArgonMemory = mib(256);

using Octets = std::vector<unsigned char>;
using ExportKey = std::array<unsigned char, crypto_secretbox_KEYBYTES>;

Result<ExportKey> derive_export_key(const Secret& passphrase, const Octets& salt) {
  ExportKey key{};
  if (crypto_pwhash(key.data(), key.size(), passphrase.reveal().data(), passphrase.reveal().size(),
                    salt.data(), kArgonPasses, kArgonMemory.count,
                    crypto_pwhash_ALG_ARGON2ID13) == 0) {
    return key;
  }
  return Error{Code::Unavailable,
               "an encrypted export needs " + format_bytes(kArgonMemory) + " of free memory"};
}

ExportKey derive_copy_key(const Secret& secret) {
  CHECK(sodium_init() >= 0, "cannot initialize libsodium");
  const std::string input = "skep state copy 1\n" + secret.reveal();
  const Octets octets(input.begin(), input.end());
  ExportKey key{};
  crypto_generichash(key.data(), key.size(), octets.data(), octets.size(), nullptr, 0);
  return key;
}

/// Returns a new nonce, followed by the box.
std::string seal(std::string_view text, const ExportKey& key) {
  const Octets plain(text.begin(), text.end());
  Octets sealed(kSealOverhead + plain.size());
  randombytes_buf(sealed.data(), crypto_secretbox_NONCEBYTES);
  CHECK(crypto_secretbox_easy(&sealed[crypto_secretbox_NONCEBYTES], plain.data(), plain.size(),
                              sealed.data(), key.data()) == 0,
        "cannot encrypt the state");
  return {sealed.begin(), sealed.end()};
}

std::optional<std::string> unseal(std::string_view bytes, const ExportKey& key) {
  if (bytes.size() < kSealOverhead) return std::nullopt;
  const Octets sealed(bytes.begin(), bytes.end());
  Octets plain(sealed.size() - kSealOverhead);
  if (crypto_secretbox_open_easy(plain.data(), &sealed[crypto_secretbox_NONCEBYTES],
                                 sealed.size() - crypto_secretbox_NONCEBYTES, sealed.data(),
                                 key.data()) != 0) {
    return std::nullopt;
  }
  return std::string(plain.begin(), plain.end());
}

Error decryption_error() {
  return refusal(
      Reason::DecryptionFailed, "cannot decrypt the export; nothing was changed",
      {.cause = "The passphrase is wrong, or the file was modified or truncated.",
       .fix = {"Try again with the right passphrase, or with another copy of the file."}});
}

}  // namespace

bool is_encrypted_export(std::string_view bytes) {
  return bytes.starts_with(kEncryptedHeader);
}

Result<std::string> encrypt_export(std::string_view text, const Secret& passphrase) {
  CHECK(sodium_init() >= 0, "cannot initialize libsodium");
  Octets salt(crypto_pwhash_SALTBYTES);
  randombytes_buf(salt.data(), salt.size());
  ASSIGN_OR_RETURN(const auto key, derive_export_key(passphrase, salt));
  return std::string(kEncryptedHeader) + std::string(salt.begin(), salt.end()) + seal(text, key);
}

Result<std::string> decrypt_export(std::string_view bytes, const Secret& passphrase) {
  CHECK(sodium_init() >= 0, "cannot initialize libsodium");
  if (!is_encrypted_export(bytes) || bytes.size() < kNonceOffset) return decryption_error();
  const std::string_view salt = bytes.substr(kEncryptedHeader.size(), crypto_pwhash_SALTBYTES);
  ASSIGN_OR_RETURN(const auto key, derive_export_key(passphrase, {salt.begin(), salt.end()}));
  auto text = unseal(bytes.substr(kNonceOffset), key);
  if (!text) return decryption_error();
  return *std::move(text);
}

std::string encrypt_copy(std::string_view text, const Secret& secret) {
  return seal(text, derive_copy_key(secret));
}

Result<std::string> decrypt_copy(std::string_view bytes, const Secret& secret) {
  auto text = unseal(bytes, derive_copy_key(secret));
  if (!text) return refusal(Reason::DecryptionFailed, "it has another key, or was modified");
  return *std::move(text);
}

}  // namespace skep::coordinator
