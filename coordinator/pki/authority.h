// A certificate authority with a P-256 key. It has no access to files or clocks.

#pragma once

#include <string>
#include <string_view>

#include "common/openssl.h"
#include "common/result.h"
#include "common/x509.h"
#include "coordinator/model/ledger/credential.h"

namespace skep::coordinator {

class Authority {
 public:
  /// Generates a CA that lasts kAuthorityLifetime. `name` is its common name, of at most 64 bytes.
  static Result<Authority> create(const std::string& name, Utc now);
  /// Reads the result of to_pem(). Fails with Code::Corrupt unless the key matches the certificate.
  static Result<Authority> parse(std::string_view pem);

  /// Returns the CA's certificate in PEM format.
  std::string certificate() const;
  /// Returns the certificate, followed by the private key.
  Secret to_pem() const;

  /// Makes the CA valid from `now` for kAuthorityLifetime. It keeps its name and key, so the old
  /// and the new CA certificate verify the same certificates.
  Result<void> renew(Utc now);

  /// Returns a PEM certificate with `profile` for the public key in the PEM `request`. Names and
  /// extensions in the request are ignored. Fails with Reason::CertificateRequestInvalid if it is
  /// malformed, is not signed with its key, or has a key other than P-256.
  Result<std::string> sign(std::string_view request, const CertificateProfile& profile,
                           Utc now) const;
  /// Like sign(), for a newly generated key.
  Result<x509::Identity> issue_identity(const CertificateProfile& profile, Utc now) const;

 private:
  Authority() = default;
  Result<std::string> certify(EVP_PKEY* key, const CertificateProfile& profile, Utc now) const;

  openssl::Key key_;
  openssl::Certificate certificate_;
};

}  // namespace skep::coordinator
