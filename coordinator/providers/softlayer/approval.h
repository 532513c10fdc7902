// Records exactly which order and price the operator approved. Pure.
//
// Before ordering, the provider recomputes the digest from the current skep.yaml and price. It
// orders only if nothing has changed.

#pragma once

#include <cstddef>
#include <string>

#include "coordinator/providers/softlayer/price.h"

namespace skep::coordinator::softlayer {

/// Returns a digest of the node's order and of its price in `quote`. `guests_bought` counts the
/// node's earlier guests (OrderJournal::guests_bought), so that a purchase uses the approval up.
std::string approval_digest(const Config& config, const NodeConfig& node, const Quote& quote,
                            std::size_t guests_bought);

/// Returns a refusal with Reason::OrderNotApproved.
/// `outdated` means that there is an approval, but for other guests or another price.
Error not_approved_error(bool outdated);

}  // namespace skep::coordinator::softlayer
