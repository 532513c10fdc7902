// The part of a node spec that configures Consul.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/secret.h"
#include "protocol/quorum_recovery.h"

namespace skep::protocol {

struct ConsulSpec {
  std::string image;
  std::string datacenter = "dc1";
  std::uint32_t bootstrap_expect = 3;  // The number of servers needed for the first election.
  Secret gossip_key;                   // Encrypts Consul's gossip traffic. 32 bytes, in base64.
  std::vector<std::string> recursors;  // The DNS servers for names outside Consul's domain.
  QuorumRecoverySpec quorum_recovery;
  bool operator==(const ConsulSpec&) const = default;
};

}  // namespace skep::protocol
