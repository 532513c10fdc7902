// Puts Consul's gossip keys and ACL tokens into the specs.

#pragma once

#include "coordinator/model/keyring.h"
#include "coordinator/model/ledger/facts.h"
#include "protocol/spec/consul.h"

namespace skep::coordinator {

/// Adds the gossip keys and, if `acls` is set, the management tokens to the spec of all nodes.
void add_consul_credentials(const Facts& facts, const Keyring& keyring, bool acls,
                            protocol::ConsulSpec& spec);

/// Derives the token of the machine `node`, and removes the management tokens unless it is a
/// server.
void restrict_consul_tokens(const NodeId& node, bool server, protocol::ConsulAclSpec& acl);

}  // namespace skep::coordinator
