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
  std::uint32_t bootstrap_expect = 3;
  Secret gossip_key;  // 32 bytes, in base64.
  std::vector<std::string> recursors;
  QuorumRecoverySpec quorum_recovery;
  bool operator==(const ConsulSpec&) const = default;
};

}  // namespace skep::protocol
