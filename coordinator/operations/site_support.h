// What the operations of `skep replica` have in common.
//
// The agents change a site's role (agent/site/README.md). A step only records a numbered request,
// which goes into the specs, and watches their reports. The engine withdraws the request when that
// step ends, or when a repair suspends it. The agents may have taken it up by then, so the steps of
// an unwinding report what has really happened.

#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "coordinator/operations/step.h"
#include "protocol/mariadb/gtid.h"
#include "protocol/report/site_status.h"

namespace skep::coordinator::operations {

/// The time for a spec to reach the agents, and for their reports to show its effect.
inline constexpr Duration kSiteReportDelay{10'000};
/// The time for the agents to do what they were asked. They give up a switch after 30 s.
inline constexpr Duration kSiteChangeTimeout{60'000};

/// Returns `status` if it has one of `roles`. Otherwise fails with Reason::WrongSiteRole.
Result<protocol::SiteStatus> require_site_role(const std::optional<protocol::SiteStatus>& status,
                                               std::initializer_list<protocol::SiteRole> roles);
/// The same for the nodes' reports. Also fails if the cluster is not running.
Result<protocol::SiteStatus> require_site_role(const PolicyInput& input,
                                               std::initializer_list<protocol::SiteRole> roles);

/// Returns the site that can change roles with this one. Fails with Reason::NoPromotableReplica.
Result<Pairing> require_partner(const ClusterState& state);

/// Returns the last of the transactions of `site` in a list of GTIDs, or nullopt if it has none.
std::optional<protocol::Gtid> last_gtid_of(protocol::SiteNumber site, std::string_view position);

/// Returns why a replica does not follow, or else its state, as lines of Explanation::evidence.
std::vector<std::string> following_evidence(const std::optional<protocol::SiteStatus>& status);

/// Returns whether `status` shows a replica that follows its source.
bool is_following_source(const std::optional<protocol::SiteStatus>& status);

/// Records a request for `action` in the epoch of `status`, with an ID that no agent has seen.
Record request_site_action(const StepInput& input, const protocol::SiteStatus& status,
                           protocol::SiteAction action);

/// Returns whether the site is the primary, and has dealt with the last request.
bool has_answered_site_request(const StepInput& input, const protocol::SiteStatus& status);

/// Returns nullopt once `status` is set, and shows the final result of a withdrawn request. Until
/// then it waits. If that takes too long, it ends the step, so that other operations can run.
std::optional<Outcome> await_site_withdrawal(const StepInput& input,
                                             const std::optional<protocol::SiteStatus>& status);

/// Returns the suspended operations of `skep replica`. The operator's later decision replaces them.
std::vector<OperationId> suspended_site_operations(const StepInput& input);

}  // namespace skep::coordinator::operations
