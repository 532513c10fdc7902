#include "coordinator/operations/site_support.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/operations/targets.h"
#include "protocol/mariadb/gtid_position.h"

namespace skep::coordinator::operations {

using protocol::SiteRole;
using protocol::SiteStatus;

Result<SiteStatus> require_site_role(const std::optional<SiteStatus>& status,
                                     std::initializer_list<SiteRole> roles) {
  if (!status) {
    return refusal(Reason::WrongSiteRole, "no member reports a site role. Nothing was changed",
                   {.cause = "The cluster is not paired with another, or it is not serving.",
                    .fix = {"skep status"}});
  }
  if (std::ranges::count(roles, status->role) > 0) return *status;
  std::vector<std::string> names;
  for (const SiteRole role : roles) names.emplace_back(protocol::to_string(role));
  return refusal(Reason::WrongSiteRole,
                 fmt::format("this site's role is {}, and must be {}. Nothing was changed",
                             protocol::to_string(status->role), join(names, " or ")),
                 {.fix = {"skep status  # on both sites"}});
}

Result<SiteStatus> require_site_role(const PolicyInput& input,
                                     std::initializer_list<SiteRole> roles) {
  RETURN_IF_ERROR(require_running_cluster(input));
  return require_site_role(current_site_status(input.fleet, input.now.tick), roles);
}

Result<Pairing> require_partner(const ClusterState& state) {
  if (const Pairing* partner = promotable_pairing(state)) return *partner;
  return refusal(Reason::NoPromotableReplica,
                 "this site has no partner to change roles with. Nothing was changed",
                 {.cause = "Only a replica that was added with --promotable can be the primary."});
}

std::optional<protocol::Gtid> last_gtid_of(protocol::SiteNumber site, std::string_view position) {
  const std::uint32_t domain = protocol::binlog_identity(site).domain;
  const auto parsed = protocol::GtidPosition::parse(position);
  if (!parsed || !parsed->domains.contains(domain)) return std::nullopt;
  const protocol::GtidPosition::Last& last = parsed->domains.at(domain);
  return protocol::Gtid{.domain = domain, .server_id = last.server, .sequence = last.sequence};
}

std::vector<std::string> following_evidence(const std::optional<SiteStatus>& status) {
  if (!status || !status->progress) return {};
  if (!status->error.empty()) return {status->error};
  return {fmt::format("Its state is {}.", protocol::to_string(status->progress->state))};
}

bool is_following_source(const std::optional<SiteStatus>& status) {
  return status && status->role == SiteRole::Replica && status->progress &&
         status->progress->state == protocol::FollowState::Following;
}

// The agents' last ID may come from the partner's coordinator, or from before `skep state adopt`.
Record request_site_action(const StepInput& input, const SiteStatus& status,
                           protocol::SiteAction action) {
  const protocol::SiteRequest request{
      .id = std::max(input.state.get(fact::kLastSiteRequest), status.last_request) + 1,
      .action = action,
      .epoch = status.leadership.epoch};
  return Record{{Put{{{fact::kLastSiteRequest, request.id}, {fact::kSiteRequest, request}}}}};
}

bool has_answered_site_request(const StepInput& input, const SiteStatus& status) {
  return status.role == SiteRole::Primary &&
         status.last_request >= input.state.get(fact::kLastSiteRequest);
}

std::optional<Outcome> await_site_withdrawal(const StepInput& input,
                                             const std::optional<SiteStatus>& status) {
  const bool is_steady = status && status->role != SiteRole::Unknown &&
                         status->role != SiteRole::Switching && status->role != SiteRole::Promoting;
  // At first, a report may be from just before an agent took the request up.
  if (is_steady && (has_answered_site_request(input, *status) || input.elapsed > kSiteReportDelay))
    return std::nullopt;
  if (input.elapsed <= kSiteChangeTimeout) return Wait{"waiting for the site's role to settle"};
  return Done{.state = StepState::Failed,
              .cause = "the site's role has not settled",
              .summary =
                  "The request was withdrawn, but the agents may still finish it. "
                  "`skep status` on both sites shows which is the primary"};
}

std::vector<OperationId> suspended_site_operations(const StepInput& input) {
  std::vector<OperationId> suspended;
  for (const Operation& other : input.state.get(fact::kOperations)) {
    if (other.id != input.operation.id && concerns_site_role(other.params))
      suspended.push_back(other.id);
  }
  return suspended;
}

}  // namespace skep::coordinator::operations
