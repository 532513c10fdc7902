#include "coordinator/api/http/tls_context.h"

#include <openssl/ssl.h>

#include "common/openssl.h"
#include "common/reasons/certificates.h"

namespace skep::coordinator {

Result<TlsContext> make_tls_context(const Secret& pem) {
  const auto invalid = [](const std::string& what,
                          ReasonCode reason = Reason::CertificateUnreadable) {
    return Error{Code::Invalid, openssl::last_error(what).message, reason};
  };
  TlsContext context(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  if (!context) return openssl::last_error("cannot set up TLS");
  SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);

  const openssl::Bio chain = openssl::reader(pem.reveal());
  const auto read_next = [&chain] {
    return openssl::Certificate(
        PEM_read_bio_X509(chain.get(), nullptr, openssl::no_passphrase, nullptr));
  };
  const openssl::Certificate own = read_next();
  if (!own) return invalid("the certificate is not in PEM format");
  if (SSL_CTX_use_certificate(context.get(), own.get()) != 1)
    return invalid("the certificate cannot be used");
  while (const openssl::Certificate issuer = read_next()) {
    if (SSL_CTX_add1_chain_cert(context.get(), issuer.get()) != 1)
      return invalid("an intermediate certificate cannot be used");
  }

  const openssl::Key key = openssl::read_key(pem.reveal());
  if (!key) {
    return Error{Code::Invalid, "the key is not an unencrypted private key in PEM format",
                 Reason::CertificateUnreadable};
  }
  if (X509_check_private_key(own.get(), key.get()) != 1 ||
      SSL_CTX_use_PrivateKey(context.get(), key.get()) != 1)
    return invalid("the key does not match the certificate", Reason::CertificateKeyMismatch);
  return context;
}

}  // namespace skep::coordinator
