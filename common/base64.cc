#include "common/base64.h"

#include <openssl/evp.h>

#include <memory>

#include "common/check.h"
#include "common/units.h"

namespace skep {
namespace {

constexpr Bytes kBase64SizeLimit = gib(1);  // OpenSSL takes sizes as int.

}  // namespace

std::string encode_base64(std::string_view bytes) {
  CHECK(bytes.size() < kBase64SizeLimit.count, "the input is too large for base64");
  std::string text((bytes.size() + 2) / 3 * 4 + 1, '\0');
  const int size = EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                                   reinterpret_cast<const unsigned char*>(bytes.data()),
                                   static_cast<int>(bytes.size()));
  text.resize(static_cast<std::size_t>(size));
  return text;
}

std::optional<std::string> decode_base64(std::string_view text) {
  // OpenSSL takes '-' for the start of a PEM footer and would silently drop the rest.
  if (text.size() >= kBase64SizeLimit.count || text.find('-') != std::string_view::npos) return {};
  const std::unique_ptr<EVP_ENCODE_CTX, decltype(&EVP_ENCODE_CTX_free)> context(
      EVP_ENCODE_CTX_new(), EVP_ENCODE_CTX_free);
  CHECK(context != nullptr, "out of memory");
  EVP_DecodeInit(context.get());
  std::string bytes(text.size(), '\0');
  auto* out = reinterpret_cast<unsigned char*>(bytes.data());
  const auto* in = reinterpret_cast<const unsigned char*>(text.data());
  int size = 0;
  int tail = 0;
  if (EVP_DecodeUpdate(context.get(), out, &size, in, static_cast<int>(text.size())) < 0 ||
      EVP_DecodeFinal(context.get(), out + size, &tail) < 0) {
    return {};
  }
  bytes.resize(static_cast<std::size_t>(size) + static_cast<std::size_t>(tail));
  return bytes;
}

}  // namespace skep
