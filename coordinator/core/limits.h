// Limits shared by several files of this folder.

#pragma once

#include "common/time.h"

namespace skep::coordinator {

/// Nothing at all changed on a node that should climb: longer than any single limit of the agent
/// that shows no progress (a package transaction's 5 min of silence).
inline constexpr Duration kStallTimeout{360'000};

}  // namespace skep::coordinator
