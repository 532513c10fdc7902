#include "protocol/spec/encryption.h"

#include <algorithm>

#include "common/sha256.h"
#include "common/strings.h"

namespace skep::protocol {
namespace {

/// The port is optional.
bool is_host_and_port(std::string_view text) {
  const std::size_t colon = text.find(':');
  if (text.empty() || colon == 0) return false;
  return colon == std::string_view::npos ||
         parse_integer<std::uint16_t>(text.substr(colon + 1)).value_or(0) != 0;
}

}  // namespace

void EncryptionSpec::forget_passphrases() {
  for (RecoveryKey& key : recovery_keys) key.passphrase = {};
}

RecoveryKey recovery_key(const Secret& cluster_secret, const NodeId& machine) {
  constexpr std::size_t kIdLength = 12;
  const std::string passphrase = sha256(cluster_secret.reveal() + " disk of " + machine.value);
  return {sha256(passphrase + " id").substr(0, kIdLength), Secret(passphrase)};
}

bool is_tang_url(std::string_view text) {
  if (!text.starts_with("http://") && !text.starts_with("https://")) return false;
  const std::string_view rest = text.substr(text.find("//") + 2);
  return is_host_and_port(rest.substr(0, rest.find('/'))) && !text.ends_with('/') &&
         std::ranges::all_of(text, [](char c) { return is_letter_digit_or("/:._~-", c); });
}

bool is_tang_thumbprint(std::string_view text) {
  constexpr std::size_t kSha1Length = 27;
  constexpr std::size_t kSha256Length = 43;
  return (text.size() == kSha1Length || text.size() == kSha256Length) &&
         std::ranges::all_of(text, [](char c) { return is_letter_digit_or("-_", c); });
}

}  // namespace skep::protocol
