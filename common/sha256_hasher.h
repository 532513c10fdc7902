// Computes a SHA-256 digest piece by piece, for the functions in sha256.h.

#pragma once

#include <openssl/evp.h>

#include <array>
#include <memory>
#include <string>
#include <string_view>

#include "common/check.h"

namespace skep {

class Sha256 {
 public:
  Sha256() { expect(context_ && EVP_DigestInit(context_.get(), EVP_sha256()) == 1); }

  void add(std::string_view bytes) {
    expect(EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size()) == 1);
  }

  std::string finish() {
    std::array<unsigned char, 32> digest{};
    expect(EVP_DigestFinal(context_.get(), digest.data(), nullptr) == 1);
    constexpr std::string_view kDigits = "0123456789abcdef";
    std::string hex;
    for (const unsigned byte : digest) hex += {kDigits[byte >> 4U], kDigits[byte & 15U]};
    return hex;
  }

 private:
  static void expect(bool succeeded) { CHECK(succeeded, "OpenSSL cannot compute SHA-256"); }

  std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context_{EVP_MD_CTX_new(),
                                                                   EVP_MD_CTX_free};
};

}  // namespace skep
