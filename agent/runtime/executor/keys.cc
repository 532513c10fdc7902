#include "agent/runtime/executor/keys.h"

#include <openssl/bio.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <memory>

#include "common/files.h"
#include "common/strings.h"

namespace skep::agent::executor {
namespace {

template <auto Free>
struct FreeWith {
  template <typename T>
  void operator()(T* object) const {
    Free(object);
  }
};
using Key = std::unique_ptr<EVP_PKEY, FreeWith<EVP_PKEY_free>>;
using Request = std::unique_ptr<X509_REQ, FreeWith<X509_REQ_free>>;
using Bio = std::unique_ptr<BIO, FreeWith<BIO_free_all>>;
using Extension = std::unique_ptr<X509_EXTENSION, FreeWith<X509_EXTENSION_free>>;

struct StackFree {
  void operator()(STACK_OF(X509_EXTENSION) * stack) const {
    sk_X509_EXTENSION_pop_free(stack, X509_EXTENSION_free);
  }
};
using Extensions = std::unique_ptr<STACK_OF(X509_EXTENSION), StackFree>;

Error openssl_error(const std::string& what) {
  const unsigned long code = ERR_get_error();
  char message[256] = "no reason given";
  if (code != 0) ERR_error_string_n(code, message, sizeof message);
  ERR_clear_error();
  return Error{Code::Internal, what + ": " + message};
}

std::string bio_contents(BIO* bio) {
  char* start = nullptr;
  const long size = BIO_get_mem_data(bio, &start);
  return {start, static_cast<std::size_t>(size)};
}

Bio memory_bio(const std::string& text) {
  return Bio(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
}

Result<Key> load_or_create_key(const std::string& path) {
  auto text = read_file(path);
  if (!text) return std::move(text).error();
  if (*text) {
    Key existing(PEM_read_bio_PrivateKey(memory_bio(**text).get(), nullptr, nullptr, nullptr));
    if (existing == nullptr) return openssl_error(path + ": not a private key");
    return existing;
  }
  Key created(EVP_EC_gen("P-256"));
  const Bio out(BIO_new(BIO_s_mem()));
  if (created == nullptr || PEM_write_bio_PrivateKey(out.get(), created.get(), nullptr, nullptr, 0,
                                                     nullptr, nullptr) != 1) {
    return openssl_error("generate a private key");
  }
  auto stored = replace_file(path, bio_contents(out.get()), 0600);
  if (!stored) return std::move(stored).error();
  return created;
}

/// Returns the DER encoding of the extension's value, for comparison.
std::string extension_der(X509_EXTENSION* extension) {
  const ASN1_OCTET_STRING* value = X509_EXTENSION_get_data(extension);
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(value)),
          static_cast<std::size_t>(ASN1_STRING_length(value))};
}

bool request_matches(const std::string& text, EVP_PKEY* key, X509_EXTENSION* names) {
  const Request request(PEM_read_bio_X509_REQ(memory_bio(text).get(), nullptr, nullptr, nullptr));
  if (request == nullptr || X509_REQ_verify(request.get(), key) != 1) {
    ERR_clear_error();
    return false;
  }
  const Extensions extensions(X509_REQ_get_extensions(request.get()));
  const int pos = X509v3_get_ext_by_NID(extensions.get(), NID_subject_alt_name, -1);
  return pos >= 0 && extension_der(X509v3_get_ext(extensions.get(), pos)) == extension_der(names);
}

Result<std::string> create_request(const GenerateKey& desired, EVP_PKEY* key,
                                   X509_EXTENSION* names) {
  const Request request(X509_REQ_new());
  const Extensions extensions(sk_X509_EXTENSION_new_null());
  Extension copy(X509_EXTENSION_dup(names));
  if (sk_X509_EXTENSION_push(extensions.get(), copy.get()) == 0)
    return openssl_error("add subject alternative names");
  static_cast<void>(copy.release());
  const auto* name = reinterpret_cast<const unsigned char*>(desired.common_name.c_str());
  const bool created = X509_NAME_add_entry_by_txt(X509_REQ_get_subject_name(request.get()), "CN",
                                                  MBSTRING_UTF8, name, -1, -1, 0) == 1 &&
                       X509_REQ_add_extensions(request.get(), extensions.get()) == 1 &&
                       X509_REQ_set_pubkey(request.get(), key) == 1 &&
                       X509_REQ_sign(request.get(), key, EVP_sha256()) > 0;
  const Bio out(BIO_new(BIO_s_mem()));
  if (!created || PEM_write_bio_X509_REQ(out.get(), request.get()) != 1) {
    return openssl_error("create a certificate request");
  }
  return bio_contents(out.get());
}

}  // namespace

Result<void> ensure_key(const GenerateKey& desired) {
  auto key = load_or_create_key(desired.key_path);
  if (!key) return std::move(key).error();
  const Extension names(X509V3_EXT_conf_nid(nullptr, nullptr, NID_subject_alt_name,
                                            join(desired.names, ",").c_str()));
  if (names == nullptr)
    return openssl_error("invalid subject alternative names " + join(desired.names, ","));
  auto existing = read_file(desired.request_path);
  if (!existing) return std::move(existing).error();
  if (*existing && request_matches(**existing, key->get(), names.get())) return {};
  auto request = create_request(desired, key->get(), names.get());
  if (!request) return std::move(request).error();
  return replace_file(desired.request_path, *request, 0644);
}

}  // namespace skep::agent::executor
