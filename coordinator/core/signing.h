// Has certificates signed and CAs renewed when policy/security/certificates.h says so. This happens
// just before specs are built, so that no spec pairs a new role or CA with an old certificate.

#pragma once

#include "coordinator/core/run_state.h"

namespace skep::coordinator {

/// Emits RenewAuthority for each CA that is due.
void renew_due_authorities(RunState& run);

/// Emits SignCertificates if any are due. Returns true if the node's spec must be held back.
bool sign_due_certificates(RunState& run, NodeState& node);

/// Records new certificates. A failure is retried later, unless the node cannot work without the
/// certificate. In that case, work on the node stops.
void on_certificates_signed(RunState& run, const CertificatesSigned& event);

/// Returns whether a renewal has yet to reach the node's services. A command waits for that.
bool is_loading_certificates(const NodeState& node, Tick now);

}  // namespace skep::coordinator
