// The steps by which a running Consul takes on new certificates, tokens and gossip keys.

#pragma once

#include <optional>

#include "agent/reconcilers/consul/decide.h"

namespace skep::agent::consul {

/// Returns the next step of those that need no leader, and may be needed to reach one.
std::optional<Decision> restore_contact(const Facts& facts, const Desired& desired);

/// Returns the next step of those that need a leader.
std::optional<Decision> update_credentials(const Facts& facts, const Desired& desired);

/// Fails with Reason::ConsulCredentialsNotApplied if this node is the leader but cannot list the
/// tokens. A follower may be unable to for 30 s after its start (1.8, "legacy mode").
Result<void> check_management_token(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::consul
