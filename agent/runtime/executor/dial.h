// Dial: can that port be reached?

#pragma once

#include "agent/effects/effect.h"

namespace skep::agent::executor {

/// Code::Invalid: not a numeric address.
Result<DialResult> dial(const Dial& dial);

}  // namespace skep::agent::executor
