// Constructs the provider that skep.yaml selects. The context must outlive the provider.

#pragma once

#include <memory>

#include "common/result.h"
#include "coordinator/cli/cluster_context.h"
#include "coordinator/providers/local/local.h"
#include "coordinator/providers/provider.h"
#include "coordinator/providers/softlayer/softlayer.h"

namespace skep::coordinator {

/// Never returns null. If construction fails, every method of the result returns that error.
/// `cluster` labels new local machines, and may be empty if the caller creates none.
std::unique_ptr<Provider> make_provider(const ClusterContext& context, const ClusterId& cluster);

/// Fails with Code::Invalid if skep.yaml selects another provider, or with the errors of
/// open_ledger(). Works without a ledger, which `adopt` and `orphans` need.
Result<std::unique_ptr<SoftLayerProvider>> make_softlayer(const ClusterContext& context);

/// Returns the local provider, whichever provider skep.yaml selects.
std::unique_ptr<LocalProvider> make_local(const ClusterContext& context, const ClusterId& cluster);

}  // namespace skep::coordinator
