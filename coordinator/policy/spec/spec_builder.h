// Builds each node's spec (the desired state that is sent to its agent) from skep.yaml and the
// ledger (the coordinator's database). A spec also names the setup stage at which the agent must
// stop. The gates in gate_*.h determine it: each holds a node back until others are ready.

#pragma once

#include <string>
#include <vector>

#include "common/secret.h"
#include "coordinator/model/keyring.h"
#include "coordinator/model/policy_input.h"
#include "protocol/spec/node_spec.h"

namespace skep::coordinator {

/// The inputs of a spec that are in neither skep.yaml nor the ledger.
struct SpecEnvironment {
  ProviderEnvironment provider;
  Keyring keyring{};
};

/// What the specs of all nodes are built from.
struct CommonSpec {
  protocol::NodeSpec spec;
  /// Each node's recovery keys are derived from these, oldest first. They open the disks of all
  /// nodes, so they must never be in a spec.
  std::vector<Secret> disk_secrets;
};

/// The highest stage that a node may reach now.
struct StageLimit {
  protocol::Stage until = protocol::Stage::Prepared;
  Gate gate;  // The gate after `until`. Open if nothing limits the node.
};

/// Returns the stage that all nodes should reach: the requested one (Request::until), or always
/// Stage::Serving once the cluster is bootstrapped.
protocol::Stage target_stage(const PolicyInput& input);

/// Returns the limit set by the node's first closed gate or by target_stage().
StageLimit stage_limit(const PolicyInput& input, const NodeState& node);

/// Returns the part of the spec that is the same for all nodes.
CommonSpec build_common_spec(const PolicyInput& input, const SpecEnvironment& environment);

/// Completes `common`, the result of build_common_spec(), for one node.
protocol::NodeSpec build_spec(const PolicyInput& input, const CommonSpec& common,
                              const NodeState& node);

/// Replaces build_spec() during `skep down`. `started` is when the current operation began.
protocol::NodeSpec build_teardown_spec(const PolicyInput& input, const CommonSpec& common,
                                       const NodeState& node, Tick started);

/// Returns whether the specs differ only in ways that need no new generation (spec version number),
/// such as the text of a message.
bool is_equivalent_spec(const protocol::NodeSpec& sent, protocol::NodeSpec desired);

}  // namespace skep::coordinator
