#include "coordinator/pki/random_secret.h"

#include <fmt/format.h>

#include <cstddef>
#include <string_view>

#include "common/base64.h"

namespace skep::coordinator {

std::string random_password(Random& random) {
  constexpr std::size_t kLength = 32;
  constexpr std::string_view kAlphabet =
      "ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz23456789";
  std::string text(kLength, '\0');
  for (char& character : text) character = kAlphabet[random.below(kAlphabet.size())];
  return text;
}

std::string random_key(Random& random) {
  constexpr std::size_t kLength = 32;
  std::string bytes(kLength, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random.next());
  return encode_base64(bytes);
}

std::string random_uuid(Random& random) {
  std::string text = fmt::format("{:016x}{:016x}", random.next(), random.next());
  for (const std::size_t position : {8U, 13U, 18U, 23U}) text.insert(position, "-");
  return text;
}

}  // namespace skep::coordinator
