// Decides when a node's certificates are issued and renewed, and puts them into its spec. See
// pki/README.md.

#pragma once

#include <vector>

#include "coordinator/model/keyring.h"
#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns the certificate that was last issued to `node` in `domain`, or null.
const IssuedCertificate* issued_certificate(const ClusterState& state, const NodeId& node,
                                            protocol::TrustDomain domain);

/// Returns the certificates to sign now. Each is complete except for its `certificate`.
std::vector<IssuedCertificate> due_certificates(const PolicyInput& input, const Keyring& keyring,
                                                const NodeState& node);

/// Returns whether the validity of a CA must be extended. `material` may be of any kind.
bool is_authority_due(Credential kind, const Material& material, Utc now);

/// Returns the identities of the common spec, which have only their authorities.
protocol::TlsSpec build_common_tls_spec(const PolicyInput& input, const Keyring& keyring);

/// Completes those identities for `node`, and removes the ones that it does not need.
void add_certificates(const PolicyInput& input, const NodeState& node, protocol::TlsSpec& tls);

/// Returns whether `node` has been sent certificates for its current keys from the active CAs. An
/// Engine identity that is held (fact::kEngineIdentityHeld) counts as current.
bool has_current_certificates(const PolicyInput& input, const NodeState& node);

}  // namespace skep::coordinator
