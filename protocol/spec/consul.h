// The part of a node spec that configures Consul.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/secret.h"
#include "protocol/spec/quorum_recovery.h"
#include "protocol/spec/store.h"

namespace skep::protocol {

/// The node's ACL tokens, which are UUIDs. All fields are empty if ACLs are disabled.
struct ConsulAclSpec {
  std::uint64_t version = 0;  // Of the two tokens below. Each rotation increases it.
  Secret node_token{};
  Secret management_token{};        // Only for servers. They derive all node tokens from it.
  std::uint64_t other_version = 0;  // During a rotation, the version that must also be valid.
  Secret other_management_token{};

  bool enabled() const { return version != 0; }
  bool operator==(const ConsulAclSpec&) const = default;
};

struct ConsulSpec {
  std::string image;
  std::string datacenter = "dc1";
  std::uint32_t bootstrap_expect = 3;  // The number of servers needed for the first election.
  Secret gossip_key;                   // Encrypts Consul's gossip traffic. 32 bytes, in base64.
  std::vector<std::string> recursors;  // The DNS servers for names outside Consul's domain.
  QuorumRecoverySpec quorum_recovery;
  Secret other_gossip_key{};  // During a rotation, a key that is accepted but not used.
  ConsulAclSpec acl{};
  StoreSpec store{};
  bool register_containers = false;  // Register the published ports of other containers.
  bool may_reset = false;            // The others have a leader, so damaged state may be set aside.
  bool operator==(const ConsulSpec&) const = default;
};

/// Returns the token of the machine `node`. It does not reveal the management token.
Secret consul_token(const Secret& management_token, const std::string& node);

/// Returns the token that a node's own Consul accepts for local requests, even without a leader.
/// Returns an empty token if `node_token` is empty.
Secret consul_recovery_token(const Secret& node_token);

/// Returns the public ID under which Skep creates `token`.
std::string consul_accessor_id(const Secret& token);

}  // namespace skep::protocol
