// What an effect does, in a few words for the trace.

#pragma once

#include <string>

#include "agent/effects/effect.h"

namespace skep::sim {

std::string describe_effect(const agent::Effect& effect);

}  // namespace skep::sim
