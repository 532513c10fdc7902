// Reads the processes of the last Primary view from gvwstate.dat. Galera writes that file as soon
// as a view is installed, whereas SQL shows a view only after all earlier writes are applied.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::failover {

/// A process is identified by its wsrep_gcomm_uuid.
struct Membership {
  protocol::SavedView view;
  std::string self;
  std::vector<std::string> others;
};

ReadFile read_membership(const protocol::NodeSpec& spec);

/// Returns nullopt if the file is missing, as after a clean shutdown, or malformed, or if the local
/// process has started since the view was saved.
std::optional<Membership> parse_membership(const EffectResult& result);

}  // namespace skep::agent::failover
