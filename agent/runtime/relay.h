// `skep-agent relay`: tunnels the agent's connection through stdin and stdout.
//
// The coordinator runs this over SSH on a node that cannot connect to it directly. The relay opens
// no network port, and removes its socket when it exits.

#pragma once

#include <functional>
#include <string>

#include "common/result.h"
#include "common/time.h"

namespace skep::agent {

/// Waits for the agent to connect to the Unix socket `path`, then copies bytes from `in` to the
/// agent and from the agent to `out` until either side closes. Fails with Code::TimedOut if the
/// agent does not connect within `timeout`.
///
/// The agent has only one connection. The relay therefore gives it up, and fails with
/// Code::Refused, within a second after `is_superseded` has begun to return true.
Result<void> relay(const std::string& path, int in, int out, Duration timeout,
                   const std::function<bool()>& is_superseded);

}  // namespace skep::agent
