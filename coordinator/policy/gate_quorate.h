// Gate before `quorate`: all first Consul servers are prepared.

#pragma once

#include "coordinator/model/policy_input.h"

namespace skep::coordinator {

Gate gate_quorate(const PolicyInput& input);

}  // namespace skep::coordinator
