// What differs on a node between swarm mode and a classic swarm. The two implementations are in
// swarm_backend.cc, and the ports of each kind are in protocol/spec/ports.h.

#pragma once

#include <memory>

#include "agent/reconcile/registry.h"

namespace skep::agent {

class SwarmBackend {
 public:
  virtual ~SwarmBackend() = default;

  /// Returns the reconcilers of the stages Swarmed and Networked, in the order of bring-up.
  virtual Reconcilers networking(const Context& context) const = 0;
  /// Returns the reconcilers of what the database does not depend on.
  virtual Reconcilers services(const Context& context) const = 0;
  /// Returns whether this node's Docker daemon is meant to answer GET /nodes and GET /swarm.
  virtual bool daemon_is_manager(const protocol::NodeSpec& spec) const = 0;
};

/// Returns the implementation for the spec's kind of swarm. It has no state.
const SwarmBackend& swarm_backend(const protocol::NodeSpec& spec);

}  // namespace skep::agent
