// Decides which certificates a node gets, and what each allows it to claim.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

/// Returns whether the cluster uses its own CA in `domain`.
bool uses_authority(const Config& config, protocol::TrustDomain domain);

/// Returns whether `node` gets a certificate from that CA.
bool needs_certificate(const Config& config, const NodeState& node, protocol::TrustDomain domain);

/// Returns the contents of that certificate. Nothing in it comes from the node's signing request.
CertificateProfile certificate_profile(const PolicyInput& input, const NodeState& node,
                                       protocol::TrustDomain domain);

}  // namespace skep::coordinator
