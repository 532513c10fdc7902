// Reason codes for certificates and keys.

#pragma once

#include "common/reason.h"

namespace skep::Reason::inline certificates_codes {

constexpr int kList = 4;

// clang-format off
REASON(AwaitingCertificate)  // The node's new certificate has not been signed or installed yet.
REASON(BadCertificateFile)  // A TLS file on the node is wrong, expired or mismatched.
REASON(CertificateUnreadable)  // A certificate or key is missing, or is not in PEM format.
REASON(CertificateKeyMismatch)  // The private key does not belong to the certificate.
REASON(CertificateExpired)  // The certificate, or that of its CA, has expired.
REASON(CertificateNotYetValid)  // The clock is behind the start of the certificate.
REASON(CertificateUntrusted)  // The certificate has no valid chain to a trusted CA.
REASON(CertificateUnsuitable)  // The certificate lacks a required name or usage.
REASON(CertificateModified)  // An installed TLS file, its owner or its mode was changed.
// clang-format on

}  // namespace skep::Reason::inline certificates_codes
