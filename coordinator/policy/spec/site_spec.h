// What the ledger tells the agents about the cluster's pairings, and what it learns from them.

#pragma once

#include <optional>

#include "coordinator/policy/plan.h"
#include "protocol/spec/site.h"

namespace skep::coordinator {

/// Returns nullopt if the cluster has never been paired. After its last pairing has ended, the spec
/// still says so, because the members keep their site's number and record.
std::optional<protocol::SiteSpec> build_site_spec(const PolicyInput& input);

/// Records a later leadership than the ledger's, if a member reports one. The agents change roles
/// by themselves, often at the request of the other site's coordinator.
std::optional<Decision> learn_leadership(const PolicyInput& input);

}  // namespace skep::coordinator
