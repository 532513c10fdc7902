// The material of the cluster's credentials, in memory. The ledger selects among its versions:
//
//   spec.consul.gossip_key = keyring.active(facts, Credential::GossipKey).secret;

#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/secret.h"
#include "coordinator/model/ledger/credential.h"
#include "coordinator/model/ledger/facts.h"

namespace skep::coordinator {

/// Returns the recorded state of `kind`. It is version 1 until the first rotation.
CredentialState credential_state(const Facts& facts, Credential kind);

/// Returns the change that records `state`. When the core saves it, new material is generated
/// before the write, and material that is no longer needed is deleted after it.
FactUpdate set_credential_state(Credential kind, CredentialState state);

/// Returns all material that the ledger refers to.
std::vector<CredentialVersion> required_material(const Facts& facts);

struct Material {
  Secret secret{};            // Empty for a CA, whose key stays in the state directory.
  std::string public_part{};  // A CA's certificate in PEM, or the public CURVE key in Z85.
  Utc valid_from{};           // Only for a CA, like `expires_at`.
  Utc expires_at{};
  bool can_sign =
      false;  // It is a CA with its key. `skep state adopt` restores only the certificate.

  bool operator==(const Material&) const = default;
};

/// Material that does not exist reads as empty.
struct Keyring {
  std::map<CredentialVersion, Material> entries{};

  const Material& get(CredentialVersion id) const;
  /// Returns the material that nodes must use.
  const Material& active(const Facts& facts, Credential kind) const;
  /// Returns the material that nodes must also accept, in the Distribute and Activate phases.
  const Material& also_accepted(const Facts& facts, Credential kind) const;
  /// Returns the accepted CA certificates of `domain` in PEM, oldest first.
  std::string authorities(const Facts& facts, protocol::TrustDomain domain) const;
};

}  // namespace skep::coordinator
