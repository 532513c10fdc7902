// Builds each node's spec from the configuration, the ledger and the gates.

#pragma once

#include <string>

#include "common/secret.h"
#include "coordinator/model/policy_input.h"
#include "protocol/node_spec.h"

namespace skep::coordinator {

/// The inputs of a spec that are in neither skep.yaml nor the ledger.
struct SpecEnvironment {
  ProviderEnvironment provider;
  std::string ca_certificate;  // PEM
  Secret gossip_key;
  Secret root_password;
};

/// The highest stage that a node may reach now.
struct StageLimit {
  protocol::Stage until = protocol::Stage::Prepared;
  Gate gate;  // The gate after `until`. Open if nothing limits the node.
};

/// Returns Request::until, or Stage::Serving once the cluster is bootstrapped.
protocol::Stage target_stage(const PolicyInput& input);

/// Returns the limit set by the node's first closed gate or by target_stage().
StageLimit stage_limit(const PolicyInput& input, const NodeState& node);

/// Returns the part of the spec that is the same for all nodes.
protocol::NodeSpec build_common_spec(const PolicyInput& input, const SpecEnvironment& environment);

/// Completes `common`, the result of build_common_spec(), for one node.
protocol::NodeSpec build_spec(const PolicyInput& input, const protocol::NodeSpec& common,
                              const NodeState& node);

/// Replaces build_spec() during a teardown; see stop_order(). `started` is the start of the run.
protocol::NodeSpec build_teardown_spec(const PolicyInput& input, const protocol::NodeSpec& common,
                                       const NodeState& node, Tick started);

/// Returns whether the specs differ only in ways that need no new generation, such as a message.
bool is_equivalent_spec(const protocol::NodeSpec& sent, protocol::NodeSpec desired);

/// Prefixes `image` with `registry`, unless that is empty or the image already names a registry.
std::string image_name(const std::string& registry, const std::string& image);

}  // namespace skep::coordinator
