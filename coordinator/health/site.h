// Whether a paired cluster is in its role: a primary takes writes, and a replica keeps up with its
// source and takes none. agent/site/README.md has the rules.

#pragma once

#include <optional>
#include <set>

#include "coordinator/model/policy_input.h"
#include "coordinator/model/view/condition.h"
#include "coordinator/model/view/site_view.h"

namespace skep::coordinator {

/// Combines the members' reports with the ledger. Returns nullopt unless the cluster is paired.
std::optional<SiteView> assess_site(const PolicyInput& input);

/// Adds the conditions of the site, of its members and of its replicas. The members in `exempt`
/// may be closed or fail to report, but must not take writes that the site refuses.
void check_site(const PolicyInput& input, const std::set<NodeId>& exempt, Conditions& conditions);

/// Returns false if the applications are meant to write to another site.
bool is_meant_to_take_writes(const PolicyInput& input);

/// Returns whether the node reports a role in which its member refuses writes on purpose.
bool is_in_closed_site(const NodeState& node);

}  // namespace skep::coordinator
