// Reports when certificates and CAs expire, and raises conditions if they are not renewed in time.

#pragma once

#include "coordinator/model/keyring.h"
#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/condition.h"
#include "coordinator/model/view/security_view.h"

namespace skep::coordinator {

/// Adds a condition for the certificate of `node` that expires first, if its renewal is overdue.
void check_certificate_expiry(const PolicyInput& input, const NodeState& node,
                              Conditions& conditions);

/// Adds a condition if the operator's own certificate (client.tls) expires soon.
void check_supplied_certificate(const PolicyInput& input, Conditions& conditions);

/// Adds a condition for each CA in use that expires soon or cannot sign.
void check_authorities(const PolicyInput& input, const Keyring& keyring, Conditions& conditions);

/// Returns the error for a CA that has no private key.
Error missing_authority_key(protocol::TrustDomain domain);

SecurityView build_security_view(const PolicyInput& input, const Keyring& keyring);

}  // namespace skep::coordinator
