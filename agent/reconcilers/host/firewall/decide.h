// Decides the next change to the node's firewall rules. No such change needs a permit.

#pragma once

#include <string>

#include "agent/reconcilers/host/firewall/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::firewall {

/// Returns the next change, or Satisfied. Fails if firewalld runs but does not answer.
Result<Decision> decide(const Facts& facts, const protocol::NodeSpec& spec);

/// Fails with Reason::PortInUse if an SSH server listens on a port that Skep would restrict.
/// `listeners` is the output of `ss -ltnp`.
Result<void> check_ssh_unaffected(const std::string& listeners, const protocol::NodeSpec& spec);

}  // namespace skep::agent::firewall
