// The cluster store of a classic swarm: the keys under docker/ in Consul, through which engines and
// managers find each other. Each of them uses the Consul on its own node.

#pragma once

#include <cstdint>

#include "common/secret.h"

namespace skep::protocol {

/// Not Consul's usual 8500: Docker sends its token before Consul has started, and any user could
/// listen on an unprivileged port until then. NFS picks its own ports from 512 to 1023.
inline constexpr std::uint16_t kStorePort = 485;
inline constexpr const char* kStoreUrl = "consul://127.0.0.1:485";

/// Docker cannot reload its ACL token, so that token has the version of the node's Engine key and
/// changes in the same restart. Without ACLs, only `enabled` is set.
struct StoreSpec {
  bool enabled = false;
  Secret token{};  // Allows the keys under docker/ and this node's sessions.

  // Only for Consul servers, which derive all nodes' tokens with consul_token().
  std::uint64_t version = 0;  // Of `secret`.
  Secret secret{};
  Secret previous_secret{};          // Of `version` - 1, while a node still uses it.
  std::uint64_t oldest_version = 0;  // Older tokens are revoked.

  bool operator==(const StoreSpec&) const = default;
};

}  // namespace skep::protocol
