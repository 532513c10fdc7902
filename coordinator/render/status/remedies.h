// The usual cause and the first step for health conditions whose check cannot know more. Pure.

#pragma once

#include "common/ids.h"
#include "common/reason.h"
#include "common/result.h"

namespace skep::coordinator {

/// Fills in the cause and the fix of `explanation` where they are empty. Commands name `node`.
/// Does nothing for Reason::None.
void add_usual_remedy(ReasonCode reason, const NodeId& node, Explanation& explanation);

}  // namespace skep::coordinator
