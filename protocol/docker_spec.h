// The parts of a node spec that configure Docker: engine, swarm and overlay network.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/secret.h"
#include "protocol/enum_names.h"
#include "protocol/quorum_recovery.h"

namespace skep::protocol {

struct EngineSpec {
  std::string log_max_size = "10m";
  std::uint32_t log_max_file = 10;
  std::vector<std::string> labels;               // "dc=tor01"
  std::vector<std::string> insecure_registries;  // "10.77.0.1:5000": the playground's own
  std::string ca_certificate;                    // PEM of the cluster CA
  std::string certificate;          // PEM, signed for this node's request; empty until signed
  std::vector<std::string> images;  // pulled before they are needed
  bool operator==(const EngineSpec&) const = default;
};

enum class SwarmAction : std::uint8_t { Wait, Init, Join };

constexpr EnumNames<3> enum_names(SwarmAction) {
  return {"wait", "init", "join"};
}

struct SwarmSpec {
  SwarmAction action = SwarmAction::Wait;      // Init: exactly one node, in the ledger before it hears of it
  std::string cluster;                // swarm's own id once known; empty before
  Secret join_token;                  // for Join
  std::vector<std::string> managers;  // "10.77.0.11:2377": whom to join
  QuorumRecoverySpec quorum_recovery;
  bool operator==(const SwarmSpec&) const = default;
};

struct NetworkSpec {
  std::string name = "mariadb";
  std::string subnet;   // "10.78.0.0/24"
  bool create = false;  // exactly one node creates it
  std::string probe_image;
  bool operator==(const NetworkSpec&) const = default;
};

}  // namespace skep::protocol
