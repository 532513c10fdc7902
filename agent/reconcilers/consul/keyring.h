// Gives Consul the gossip keys of the spec. See "Gossip keys" in README.md.

#pragma once

#include <optional>

#include "agent/reconcilers/consul/decide.h"

namespace skep::agent::consul {

/// Returns whether Consul has no leader, or hears from no other node.
bool is_cut_off(const Facts& facts, const Desired& desired);

/// Returns whether a keyring differs from the spec, and it is not the spec that may be behind.
bool has_outdated_keyring(const Facts& facts, const Desired& desired);

/// Returns the change that creates the data directory and the keyrings. Consul must not be running.
Change write_keyrings(const Desired& desired);

/// Returns the next step in changing the keys of the running cluster, or nullopt if there is none.
/// Only a server can repair an outdated keyring.
std::optional<Change> update_keyrings(const Facts& facts, const Desired& desired);

}  // namespace skep::agent::consul
