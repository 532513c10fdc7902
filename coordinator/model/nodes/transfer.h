// Estimates the progress of a state transfer (SST) from the sizes of the members' data.

#pragma once

#include <optional>

#include "coordinator/model/nodes/fleet.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

/// Returns nullopt unless `joiner` is online and receiving an SST. The total is the size of the
/// donor's data, or of the largest member's if the donor is unknown.
std::optional<TransferView> transfer_progress(const Fleet& fleet, const NodeState& joiner);

}  // namespace skep::coordinator
