#include "coordinator/policy/security/consul_credentials.h"

namespace skep::coordinator {

void add_consul_credentials(const Facts& facts, const Keyring& keyring, bool acls,
                            protocol::ConsulSpec& spec) {
  spec.gossip_key = keyring.active(facts, Credential::GossipKey).secret;
  spec.other_gossip_key = keyring.also_accepted(facts, Credential::GossipKey).secret;
  if (!acls) return;
  const CredentialState tokens = credential_state(facts, Credential::ConsulTokens);
  spec.acl = {
      .version = tokens.active(),
      .management_token = keyring.active(facts, Credential::ConsulTokens).secret,
      .other_version = tokens.also_accepted().value_or(0),
      .other_management_token = keyring.also_accepted(facts, Credential::ConsulTokens).secret};
}

void restrict_consul_tokens(const NodeId& node, bool server, protocol::ConsulAclSpec& acl) {
  if (!acl.enabled()) return;
  acl.node_token = protocol::consul_token(acl.management_token, node.value);
  if (!server) acl = {.version = acl.version, .node_token = acl.node_token};
}

}  // namespace skep::coordinator
