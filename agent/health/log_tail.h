// Extracts the end of a container's log for display.

#pragma once

#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/health/limits.h"

namespace skep::agent {

/// Parses GET /containers/NAME/logs, with or without Docker's stream framing. Returns at most
/// kMaxLogTailLines lines, and none if the request failed.
std::vector<std::string> read_log_lines(const EffectResult& result);

}  // namespace skep::agent
