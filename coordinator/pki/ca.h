// The cluster's certificate authority (P-256), which secures the nodes' Docker API.
//
// Node certificates allow only server authentication, so one node cannot control another's Docker
// daemon. The operator's certificate allows only client authentication.

#pragma once

#include <memory>
#include <string>

#include "common/result.h"
#include "common/time.h"

namespace skep::coordinator {

/// The validity of node and operator certificates, and of the CA itself.
inline constexpr int kCertificateDays = 825;
inline constexpr int kAuthorityDays = 3'650;

/// The identity that a certificate request must match.
struct CertificateSubject {
  std::string name;     // The node name, such as "sw1".
  std::string address;  // The private IP address, such as "10.77.0.11".
};

class CertificateAuthority {
 public:
  virtual ~CertificateAuthority() = default;

  /// Returns the CA certificate in PEM format.
  virtual const std::string& certificate() const = 0;

  /// Signs the PEM `request` and returns a PEM certificate for exactly `subject`. Fails with
  /// Code::Invalid if the request is malformed, and with Code::Refused if its signature is wrong or
  /// it asks for another name or address.
  virtual Result<std::string> sign(const std::string& request,
                                   const CertificateSubject& subject) = 0;
};

/// Loads the CA from `directory`/ca, creating it if it has no certificate. Also creates or renews
/// the operator's client certificate in `directory`/operator, laid out for DOCKER_CERT_PATH. Keys
/// get mode 0600. Fails with Code::Corrupt if the CA's key is missing or does not match.
Result<std::unique_ptr<CertificateAuthority>> open_ca(const std::string& directory,
                                                      const std::string& cluster);

/// Returns when the PEM `certificate` expires, or Utc{} if it cannot be parsed.
Utc certificate_expiry(const std::string& certificate);

}  // namespace skep::coordinator
