// Swarm mode: exactly one manager initializes the swarm, and the others join it with a token.

#pragma once

#include "coordinator/policy/swarm/swarm.h"

namespace skep::coordinator {

class NativeSwarmPolicy final : public SwarmPolicy {
 public:
  std::optional<Decision> plan_creation(const PolicyInput& input) const override;
  bool is_created(const ClusterState& state) const override;
  Gate gate(const PolicyInput& input, const NodeState& node) const override;
  bool is_lost(const PolicyInput& input) const override;
  void add_common_spec(const PolicyInput& input, const Keyring& keyring,
                       protocol::NodeSpec& spec) const override;
  void add_node_spec(const PolicyInput& input, const NodeState& node,
                     protocol::NodeSpec& spec) const override;
  std::span<const protocol::RaftGroup> raft_groups() const override;
  bool shows_role(const NodeState& node) const override;
  std::optional<Decision> plan_quorum_recovery(const PolicyInput& input) const override;
  Result<void> require_own_credentials() const override;
  protocol::CheckResults warnings() const override;
};

}  // namespace skep::coordinator
