// Keeps `security.tls` and `security.consul_acls` fixed while the cluster is up. The first node to
// change either would lose contact with the others.

#pragma once

#include <optional>

#include "coordinator/policy/plan.h"

namespace skep::coordinator {

/// Returns `configured`, with the recorded values of both settings if the cluster is up.
SecurityConfig effective_security(SecurityConfig configured, const Facts& facts);

/// Records both settings, which must be the effective ones, if they have changed.
std::optional<Decision> record_security_settings(const PolicyInput& input);

}  // namespace skep::coordinator
