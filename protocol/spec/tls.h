// The part of a node spec that describes its certificates, and what the node reports about them.
//
// A node generates its private keys and reports a signing request for each. The coordinator answers
// with a certificate in the next spec.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/secret.h"
#include "protocol/encoding/enum_names.h"

namespace skep::protocol {

/// Each domain has its own certificate authority, and each node has its own key in each domain. A
/// key that is stolen from one service therefore opens no other.
enum class TrustDomain : std::uint8_t {
  Engine,  // Docker's API. Its only clients are the operator and a classic swarm's managers.
  Consul,  // RPC between Consul agents.
  Galera,  // Replication, IST and SST.
  Client,  // The certificate that MariaDB presents to applications.
};
constexpr EnumNames<4> enum_names(TrustDomain) {
  return {"engine", "consul", "galera", "client"};
}

/// A node's identity in one trust domain. Certificates and keys are in PEM format.
struct IdentitySpec {
  TrustDomain domain = TrustDomain::Engine;
  std::string authorities{};      // The CA certificates to trust. Two during a rotation.
  std::uint64_t key_version = 1;  // When it changes, the node generates a new key.
  /// Empty until the request for `key_version` is signed. The node keeps its old one meanwhile.
  std::string certificate{};
  Secret supplied_key{};  // Set only if the operator supplied `certificate`.
  bool operator==(const IdentitySpec&) const = default;
};

struct TlsSpec {
  std::vector<IdentitySpec> identities{};

  /// Returns the identity in `domain`, or nullptr if the node does not use TLS there.
  const IdentitySpec* find(TrustDomain domain) const {
    for (const IdentitySpec& identity : identities) {
      if (identity.domain == domain) return &identity;
    }
    return nullptr;
  }
  bool operator==(const TlsSpec&) const = default;
};

/// Agent to coordinator, in the findings of the `certificates` reconciler.
struct SigningRequest {
  TrustDomain domain = TrustDomain::Engine;
  std::uint64_t key_version = 0;
  std::string request{};  // Only its public key is used. The coordinator chooses the names.
  bool operator==(const SigningRequest&) const = default;
};

}  // namespace skep::protocol
