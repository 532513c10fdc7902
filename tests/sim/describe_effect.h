// Formats an effect as one line, for traces and violation messages.

#pragma once

#include <string>

#include "agent/effects/effect.h"

namespace skep::sim {

std::string describe_effect(const agent::Effect& effect);

}  // namespace skep::sim
