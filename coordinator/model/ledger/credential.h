// The cluster's rotatable credentials. The ledger has the version and phase of each, and the state
// directory has the material (keyring.h). Specs follow from both, so to rotate a credential is to
// record its phases in order, and to wait for the nodes after each.

#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/time.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/spec/tls.h"

namespace skep::coordinator {

enum class Credential : std::uint8_t {
  EngineCa,
  ConsulCa,
  GaleraCa,
  ClientCa,
  GossipKey,       // 32 bytes in base64.
  ConsulTokens,    // The management token, a UUID. The nodes' tokens are derived from it.
  Passwords,       // Of skep_monitor. Skep's other accounts have none.
  CoordinatorKey,  // The CURVE key pair for connections from agents.
  /// The private keys of all certificates, which the nodes generate. The coordinator's material is
  /// only the secret behind the tokens that change with them (policy/swarm/classic.cc).
  NodeKeys,
  Swarm,     // Docker generates these, so the coordinator has only their version.
  DiskKeys,  // The secret behind the recovery passphrases of encrypted disks.
};
constexpr protocol::EnumNames<11> enum_names(Credential) {
  return {"engine_ca", "consul_ca",       "galera_ca", "client_ca", "gossip_key", "consul_tokens",
          "passwords", "coordinator_key", "node_keys", "swarm",     "disk_keys"};
}

/// The credentials that have material in the state directory.
inline constexpr std::array kStoredCredentials{Credential::EngineCa,  Credential::ConsulCa,
                                               Credential::GaleraCa,  Credential::ClientCa,
                                               Credential::GossipKey, Credential::ConsulTokens,
                                               Credential::Passwords, Credential::CoordinatorKey,
                                               Credential::NodeKeys,  Credential::DiskKeys};

inline constexpr std::array kTrustDomains{
    protocol::TrustDomain::Engine, protocol::TrustDomain::Consul, protocol::TrustDomain::Galera,
    protocol::TrustDomain::Client};

/// Returns the certificate authority of `domain`.
constexpr Credential authority_of(protocol::TrustDomain domain) {
  constexpr std::array kAuthorities{Credential::EngineCa, Credential::ConsulCa,
                                    Credential::GaleraCa, Credential::ClientCa};
  return kAuthorities.at(static_cast<std::size_t>(domain));
}
constexpr bool is_authority(Credential kind) {
  return kind <= Credential::ClientCa;
}

enum class RotationPhase : std::uint8_t {
  Settled,     // Only one version exists.
  Distribute,  // Nodes accept both versions and use the old one.
  Activate,    // Nodes accept both versions and use the new one.
  Retire,      // Nodes accept only the new version. The old material still exists.
};
constexpr protocol::EnumNames<4> enum_names(RotationPhase) {
  return {"settled", "distribute", "activate", "retire"};
}

struct CredentialState {
  std::uint64_t version = 1;  // The newest. During a rotation, the old one is `version` - 1.
  RotationPhase phase = RotationPhase::Settled;

  /// Returns the version that nodes use.
  std::uint64_t active() const {
    return phase == RotationPhase::Distribute ? version - 1 : version;
  }
  /// Returns the other version that nodes accept, if there is one.
  std::optional<std::uint64_t> also_accepted() const {
    if (phase == RotationPhase::Distribute) return version;
    return phase == RotationPhase::Activate ? std::optional(version - 1) : std::nullopt;
  }
  /// Returns the oldest version whose material exists.
  std::uint64_t oldest() const { return phase == RotationPhase::Settled ? version : version - 1; }

  bool operator==(const CredentialState&) const = default;
};

/// Identifies one piece of material.
struct CredentialVersion {
  Credential kind = Credential::EngineCa;
  std::uint64_t version = 1;

  auto operator<=>(const CredentialVersion&) const = default;
};

inline constexpr Duration kAuthorityLifetime = std::chrono::days(3'650);
/// Certificates are valid from this long before they are issued, for clocks that are behind.
inline constexpr Duration kBackdating = std::chrono::days(1);

/// The contents of a certificate, which the coordinator alone chooses.
struct CertificateProfile {
  std::string common_name{};
  std::vector<std::string> names{};  // DNS names and IP addresses.
  bool server = true;                // Whether it can authenticate a TLS server.
  bool client = false;               // Whether it can authenticate a TLS client.
  Duration lifetime{0};

  bool operator==(const CertificateProfile&) const = default;
};

/// The latest certificate that was issued to a node in one trust domain. Nothing in it is secret.
struct IssuedCertificate {
  protocol::TrustDomain domain = protocol::TrustDomain::Engine;
  std::uint64_t key_version = 0;
  /// PEM, like `authority` and `certificate`. A renewal signs it again. It is empty if `skep state
  /// adopt` found the certificate, which then stays until its CA has been rotated.
  std::string request{};
  CertificateProfile profile{};
  Utc issued_at{};
  std::uint64_t authority_version = 1;
  std::string authority{};  // The issuer's certificate.
  std::string certificate{};

  Utc expires_at() const { return issued_at + profile.lifetime; }
  Utc renews_at() const { return expires_at() - profile.lifetime / 3; }
  bool operator==(const IssuedCertificate&) const = default;
};

}  // namespace skep::coordinator
