// The decisions that differ between swarm mode and a classic swarm. See README.md.

#pragma once

#include <optional>
#include <span>

#include "coordinator/model/keyring.h"
#include "coordinator/policy/plan.h"
#include "protocol/report/check_result.h"

namespace skep::coordinator {

/// Implementations have no state.
class SwarmPolicy {
 public:
  virtual ~SwarmPolicy() = default;

  /// Returns the next step in creating this incarnation's swarm, or nullopt if there is none.
  virtual std::optional<Decision> plan_creation(const PolicyInput& input) const = 0;
  /// Returns whether this incarnation's swarm exists, so that it can be given an overlay network.
  virtual bool is_created(const ClusterState& state) const = 0;
  /// Returns whether the node may advance to the `swarmed` stage, or why not.
  virtual Gate gate(const PolicyInput& input, const NodeState& node) const = 0;
  /// Returns whether all servers confirm that the swarm's shared state no longer exists.
  virtual bool is_lost(const PolicyInput& input) const = 0;

  /// Adds what all nodes get to `spec`.
  virtual void add_common_spec(const PolicyInput& input, const Keyring& keyring,
                               protocol::NodeSpec& spec) const = 0;
  /// Adds what `node` gets to `spec`, also during a teardown.
  virtual void add_node_spec(const PolicyInput& input, const NodeState& node,
                             protocol::NodeSpec& spec) const = 0;

  /// Returns the groups in which servers vote. Permits and removals preserve the quorum of each.
  virtual std::span<const protocol::RaftGroup> raft_groups() const = 0;
  bool has_raft_group(protocol::RaftGroup group) const;
  /// Returns false while the node may have a vote that its health sample does not show.
  virtual bool shows_role(const NodeState& node) const = 0;
  /// Requests a quorum recovery if the open outage recovery turns out to need one.
  virtual std::optional<Decision> plan_quorum_recovery(const PolicyInput& input) const = 0;

  /// Refuses with Reason::NothingToRotate if the swarm has no credentials of its own.
  virtual Result<void> require_own_credentials() const = 0;
  /// Returns the warnings that `skep check` gives for any cluster of this kind.
  virtual protocol::CheckResults warnings() const = 0;
};

const SwarmPolicy& swarm_policy(protocol::SwarmKind kind);

/// Returns the policy for the kind that is in force (model/swarm_kind.h).
const SwarmPolicy& swarm_policy(const PolicyInput& input);

/// Returns whether the swarm exists, and its managers have a quorum of their own to lose.
bool has_voting_managers(const ClusterState& state);

/// Returns whether the swarm is lost and no member is running, so that it can be created again.
bool is_swarm_gone(const PolicyInput& input);

/// Refuses with Reason::ImmutableSetting if skep.yaml names another kind than the one in force.
Result<void> check_swarm_kind_unchanged(const Config& config, const Facts& facts);

}  // namespace skep::coordinator
