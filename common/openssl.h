// Owning pointers to OpenSSL objects, and conversions between them and PEM text.

#pragma once

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <memory>
#include <string>
#include <string_view>

#include "common/result.h"

namespace skep::openssl {

template <auto Free>
struct FreeWith {
  template <typename T>
  void operator()(T* object) const {
    Free(object);
  }
};

template <typename T, auto Free>
using Owned = std::unique_ptr<T, FreeWith<Free>>;

using Bio = Owned<BIO, BIO_free_all>;
using Key = Owned<EVP_PKEY, EVP_PKEY_free>;
using Certificate = Owned<X509, X509_free>;
using Request = Owned<X509_REQ, X509_REQ_free>;

/// Returns `what` with OpenSSL's reason, and clears this thread's error queue.
inline Error last_error(const std::string& what) {
  const char* reason = ERR_reason_error_string(ERR_get_error());
  ERR_clear_error();
  return Error{Code::Internal, what + ": " + (reason != nullptr ? reason : "no reason given")};
}

/// Returns a stream that reads `text`, which must outlive it.
inline Bio reader(std::string_view text) {
  return Bio(BIO_new_mem_buf(text.empty() ? "" : text.data(), static_cast<int>(text.size())));
}

/// Returns what `write` has written to the BIO* that it is called with.
template <typename Write>
std::string written_by(Write write) {
  const Bio out(BIO_new(BIO_s_mem()));
  write(out.get());
  char* start = nullptr;
  const long size = BIO_get_mem_data(out.get(), &start);
  return size > 0 ? std::string(start, static_cast<std::size_t>(size)) : "";
}

/// The callback for PEM_read functions. Without one, they ask for a passphrase on the terminal.
inline int no_passphrase(char* /*buffer*/, int /*size*/, int /*writing*/, void* /*context*/) {
  return -1;
}

/// Returns null unless `pem` contains a private key that is not encrypted.
inline Key read_key(std::string_view pem) {
  Key key(PEM_read_bio_PrivateKey(reader(pem).get(), nullptr, no_passphrase, nullptr));
  ERR_clear_error();
  return key;
}

}  // namespace skep::openssl
