// Decides the next step for this node's garbd. README.md explains the rules.

#pragma once

#include "agent/reconcile/reconciler.h"
#include "agent/reconcilers/galera/arbitrator/facts.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::arbitrator {

/// Returns the next step. It is satisfied once garbd has joined a cluster in which a data member
/// serves, or has stopped if the spec asks for that.
Decision decide(const Facts& facts, const protocol::NodeSpec& spec);

}  // namespace skep::agent::arbitrator
