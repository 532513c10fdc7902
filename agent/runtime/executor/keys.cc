#include "agent/runtime/executor/keys.h"

#include <openssl/ec.h>

#include "common/files.h"
#include "common/openssl.h"

namespace skep::agent::executor {
namespace {

GeneratedKey key_to_pem(const openssl::Key& key, const openssl::Request& request) {
  const auto write_key = [&](BIO* out) {
    PEM_write_bio_PrivateKey(out, key.get(), nullptr, nullptr, 0, nullptr, nullptr);
  };
  const auto write_request = [&](BIO* out) { PEM_write_bio_X509_REQ(out, request.get()); };
  return {Secret(openssl::written_by(write_key)), openssl::written_by(write_request)};
}

}  // namespace

Result<void> generate_key(const GenerateKey& file) {
  const openssl::Key key(EVP_EC_gen("P-256"));
  const openssl::Request request(X509_REQ_new());
  if (key == nullptr || request == nullptr || X509_REQ_set_pubkey(request.get(), key.get()) != 1 ||
      X509_REQ_sign(request.get(), key.get(), EVP_sha256()) <= 0) {
    return openssl::last_error("generate a private key");
  }
  const GeneratedKey pem = key_to_pem(key, request);
  return replace_file(file.path, file.label + "\n" + pem.key.reveal() + pem.request, 0600);
}

Result<GeneratedKey> read_key(const ReadKey& file) {
  ASSIGN_OR_RETURN(auto contents, read_file(file.path));
  const std::string text = contents.value_or("");
  if (!text.starts_with(file.label + "\n")) return GeneratedKey{};
  const openssl::Key key = openssl::read_key(text);
  const openssl::Request request(
      PEM_read_bio_X509_REQ(openssl::reader(text).get(), nullptr, openssl::no_passphrase, nullptr));
  const bool intact = key && request && X509_REQ_verify(request.get(), key.get()) == 1;
  ERR_clear_error();
  return intact ? key_to_pem(key, request) : GeneratedKey{};
}

}  // namespace skep::agent::executor
