// Describes and validates X.509 certificates. Pure code may use the types, but not the functions.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/reason.h"
#include "common/result.h"
#include "common/secret.h"
#include "common/time.h"

namespace skep::x509 {

struct Description {
  std::string subject;             // "CN=sw1", with control characters escaped.
  std::vector<std::string> names;  // Subject alternative names: "DNS:sw1", "IP:10.77.0.11".
  Utc not_before;
  Utc not_after;
};

/// Describes each certificate in `pem`, in order. Fails with Reason::CertificateUnreadable if there
/// is none, or if one is damaged.
Result<std::vector<Description>> describe(std::string_view pem);

/// What a service needs for TLS, in PEM format.
struct Identity {
  std::string authorities;  // One or more trusted certificates.
  std::string certificate;  // Intermediate certificates may follow it.
  Secret key;               // Not encrypted.
};

enum class Part : std::uint8_t { Authorities, Certificate, Key };

/// What a certificate must be valid for, in addition to authenticating a server.
struct Usage {
  std::vector<std::string> names{};  // As in Description. Wildcards in the certificate count.
  bool client = false;               // It must also authenticate a client.
};

struct Defect {
  Part part = Part::Certificate;
  ReasonCode reason{};
  /// Completes a sentence that begins with the name of the file: "expired on 2027-01-01T00:00:00Z".
  std::string predicate;
  bool operator==(const Defect&) const = default;
};

/// Returns the first defect of `identity` at the time `now`. The reasons are, in this order:
/// CertificateUnreadable, CertificateKeyMismatch, CertificateExpired, CertificateNotYetValid,
/// CertificateUntrusted and CertificateUnsuitable (for `usage`).
std::optional<Defect> find_defect(const Identity& identity, const Usage& usage, Utc now);

}  // namespace skep::x509
