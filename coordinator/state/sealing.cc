#include "coordinator/state/sealing.h"

#include <sodium.h>

#include <vector>

#include "common/base64.h"
#include "common/check.h"
#include "common/explanation.h"
#include "common/reasons/backup.h"
#include "common/reasons/state.h"
#include "common/sha256.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kRecoveryKeyPrefix = "skep-recovery-key-1:";
constexpr std::size_t kKeyIdDigits = 16;

using Binary = std::vector<unsigned char>;

/// Returns nothing if `text` is malformed.
Binary binary_from_base64(std::string_view text) {
  const std::string bytes = decode_base64(text).value_or("");
  return {bytes.begin(), bytes.end()};
}

std::string binary_to_base64(const Binary& bytes) {
  return encode_base64(std::string(bytes.begin(), bytes.end()));
}

Error invalid_recovery_key() {
  return refusal(
      Reason::RecoveryKeyInvalid, "not a valid recovery key",
      {.fix = {"Use a copy of recovery.key, which `skep up` created beside skep.yaml."}});
}

}  // namespace

Secret generate_recovery_key() {
  CHECK(sodium_init() >= 0, "cannot initialize libsodium");
  Binary opening(crypto_box_SECRETKEYBYTES);
  randombytes_buf(opening.data(), opening.size());
  return Secret(std::string(kRecoveryKeyPrefix) + binary_to_base64(opening) + "\n");
}

Result<RecoveryKey> parse_recovery_key(std::string_view text) {
  CHECK(sodium_init() >= 0, "cannot initialize libsodium");
  if (!text.starts_with(kRecoveryKeyPrefix)) return invalid_recovery_key();
  const Binary opening = binary_from_base64(text.substr(kRecoveryKeyPrefix.size()));
  Binary sealing(crypto_box_PUBLICKEYBYTES);
  if (opening.size() != crypto_box_SECRETKEYBYTES ||
      crypto_scalarmult_base(sealing.data(), opening.data()) != 0) {
    return invalid_recovery_key();
  }
  return RecoveryKey{Secret(binary_to_base64(sealing)), Secret(binary_to_base64(opening))};
}

std::string recovery_key_id(const Secret& sealing_key) {
  return sha256(sealing_key.reveal()).substr(0, kKeyIdDigits);
}

Result<protocol::SealedState> seal_state(const StateFile& state, const Secret& sealing_key) {
  CHECK(sodium_init() >= 0, "cannot initialize libsodium");
  const Binary key = binary_from_base64(sealing_key.reveal());
  const std::string text = encode(state);
  const Binary plain(text.begin(), text.end());
  Binary box(plain.size() + crypto_box_SEALBYTES);
  if (key.size() != crypto_box_PUBLICKEYBYTES ||
      crypto_box_seal(box.data(), plain.data(), plain.size(), key.data()) != 0) {
    return invalid_recovery_key();
  }
  return protocol::SealedState{state.facts.get(fact::kClusterId), recovery_key_id(sealing_key),
                               state.at, binary_to_base64(box)};
}

Result<StateFile> open_sealed_state(const protocol::SealedState& sealed, const RecoveryKey& key) {
  const Binary box = binary_from_base64(sealed.box);
  Binary plain(box.size());
  if (box.size() < crypto_box_SEALBYTES ||
      crypto_box_seal_open(plain.data(), box.data(), box.size(),
                           binary_from_base64(key.sealing_key.reveal()).data(),
                           binary_from_base64(key.opening_key.reveal()).data()) != 0) {
    return refusal(Reason::DecryptionFailed, "cannot decrypt the saved state; nothing was changed",
                   {.cause = "It was modified, or was not written by this cluster's coordinator.",
                    .fix = {"skep state adopt  # rebuilds the state from the nodes instead",
                            "skep restore  # without --recovery-key, if the nodes are lost too"}});
  }
  return decode_state(std::string(plain.begin(), plain.end() - crypto_box_SEALBYTES));
}

}  // namespace skep::coordinator
