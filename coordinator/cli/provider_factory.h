// Constructs the provider that skep.yaml selects. The context must outlive the provider.

#pragma once

#include <memory>

#include "common/result.h"
#include "coordinator/cli/cluster_context.h"
#include "coordinator/providers/local/local.h"
#include "coordinator/providers/provider.h"
#include "coordinator/providers/softlayer/softlayer.h"

namespace skep::coordinator {

/// Returns the provider (the source of machines) that skep.yaml selects.
/// Never returns null. If construction fails, every method of the result returns that error.
/// `cluster` labels new local machines, and may be empty if the caller creates none.
std::unique_ptr<Provider> make_provider(const ClusterContext& context, const ClusterId& cluster);

/// Returns the SoftLayer provider, which records orders in the ledger (the coordinator's database).
/// Fails with Code::Invalid if skep.yaml selects another provider, or with the errors of
/// open_ledger(). Works without a ledger, which `adopt` and `orphans` need.
Result<std::unique_ptr<SoftLayerProvider>> make_softlayer(const ClusterContext& context);

/// Returns the local provider, whichever provider skep.yaml selects.
std::unique_ptr<LocalProvider> make_local(const ClusterContext& context, const ClusterId& cluster);

}  // namespace skep::coordinator
