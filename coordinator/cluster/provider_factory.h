// Constructs the provider that skep.yaml selects. The context must outlive the provider.

#pragma once

#include <memory>

#include "common/result.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/providers/provider.h"

namespace skep::coordinator {

/// Returns the provider (the source of machines) that skep.yaml selects. `cluster` labels new
/// machines, and may be empty if the caller creates none. Works without a ledger, which `adopt` and
/// `orphans` need. Fails with the errors of open_ledger().
Result<std::unique_ptr<Provider>> make_provider(const ClusterContext& context,
                                                const ClusterId& cluster = {});

/// Like make_provider(), but the result has a billing_account(). Fails with Code::Invalid if the
/// provider's machines cost nothing.
Result<std::unique_ptr<Provider>> make_billed_provider(const ClusterContext& context);

}  // namespace skep::coordinator
