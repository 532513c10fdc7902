// Decides which certificate MariaDB presents to its clients, and how the agents log in to it.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/keyring.h"
#include "coordinator/model/policy_input.h"
#include "protocol/spec/node_spec.h"

namespace skep::coordinator {

/// Returns whether all members present the operator's own certificate instead of one from Skep.
bool has_supplied_certificate(const Config& config);

/// Returns the sorted DNS names and IPv4 addresses for which each member's certificate must be
/// valid. They are the same for all members, because any proxy can lead to any of them. A new
/// machine is included as soon as it has an address, which is before its proxy starts.
std::vector<std::string> client_certificate_names(const PolicyInput& input);

/// Returns the CA certificates that clients must trust, in PEM format, or "" if TLS is off.
std::string client_authorities(const Config& config, const Facts& facts, const Keyring& keyring);

/// Adds the operator's certificate and key, if there are any, to the spec of a data node.
void add_supplied_certificate(const Config& config, const NodeState& node, protocol::TlsSpec& tls);

/// Returns how the agents log in to the members in the current phase of any rotation.
protocol::MonitorLogin monitor_login(const PolicyInput& input, const Keyring& keyring);

/// Returns whether `node` has seen that the members accept just the passwords of its latest spec.
bool has_current_passwords(const NodeState& node);

}  // namespace skep::coordinator
