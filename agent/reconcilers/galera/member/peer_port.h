// Determines whether a peer's MariaDB is listening, is stopped, or cannot be reached.

#pragma once

#include <span>
#include <vector>

#include "agent/effects/effect.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::galera {

/// Returns the same number of probes for each peer of one spec.
std::vector<Effect> peer_port_probes(const protocol::NodeSpec& spec, const protocol::Peer& peer);

/// Parses their results. Refused means that the peer's node responds and MariaDB does not listen.
DialOutcome read_peer_port(std::span<const EffectResult> results);

}  // namespace skep::agent::galera
