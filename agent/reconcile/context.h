// Context: what rooms are made from: the NodeSpec, what the host is, and what the agent keeps.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protocol/messages.h"
#include "protocol/node_spec.h"

namespace skep::agent {

/// Here lies the goal that what runs on this node was made from, for as long as all of it stands.
constexpr std::string_view kAppliedSpecPath = "/var/lib/skep/applied-spec";

/// `wanted`, by the images and settings of `made`: those that a container must be made anew for.
/// In another round of the cluster nothing of them runs any more, and they are `wanted`'s own.
protocol::NodeSpec with_applied_settings(protocol::NodeSpec desired, const protocol::NodeSpec& applied);

struct Context {
  protocol::NodeSpec spec;
  protocol::HostFacts host;
  protocol::PersistentState persistent_state;
  /// What lies at kMadePath; nothing: it is being made.
  std::optional<protocol::NodeSpec> applied_spec{};

  bool permitted = false;     // a permit is held now
  bool docker_hung = false;  // it takes questions and has answered none for long
  bool assigned = false;      // the coordinator has said this goal in this life of the agent
  bool settings_pending = false;  // other settings wait for their turn, and their images may be on the way

  /// The goal as far as this node may follow it now: what runs is kept and mended as it was made.
  protocol::NodeSpec effective_spec() const { return applied_spec ? with_applied_settings(spec, *applied_spec) : spec; }
};

}  // namespace skep::agent
