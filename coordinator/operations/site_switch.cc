// `skep replica switch`: the primary hands its role to its partner, and loses nothing.

#include <fmt/format.h>

#include <algorithm>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/site_support.h"
#include "coordinator/operations/steps/support.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/maintenance/permit.h"
#include "coordinator/policy/spec/server_settings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator::operations {
namespace {

using protocol::SiteRole;
using protocol::SiteStatus;

/// A replica reports every 2 s.
constexpr Duration kMaxPartnerReportAge{15'000};
/// Writes pause until the partner has caught up.
constexpr Duration kMaxSwitchLag{10'000};

/// Each member must be closed by its own agent before the role is handed over.
std::vector<std::string> describe_unclosable_members(const PolicyInput& input) {
  std::vector<std::string> obstacles;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.arbitrator) continue;
    if (is_paused(input.state, node.name)) {
      obstacles.push_back(node.name.value + " is paused");
    } else if (!is_known_serving(input, node)) {
      obstacles.push_back(node.name.value + " is offline or not serving");
    }
  }
  return obstacles;
}

/// Returns why the partner cannot take over, to follow its name, or "" if it can.
std::string describe_partner_obstacle(const PolicyInput& input, const SiteSwitchParams& params,
                                      const protocol::ReplicaReport& report) {
  const protocol::ReplicaProgress& progress = report.progress;
  if (!report.age) return "has never reported";
  if (*report.age >= kMaxPartnerReportAge)
    return "has not reported for " + format_duration(*report.age);
  if (progress.state != protocol::FollowState::Following)
    return fmt::format("is not following: its state is {}", protocol::to_string(progress.state));
  if (progress.differs) return "has tables that differ from this site's (ReplicaDiffers)";
  if (progress.delay > Duration{0}) return "has a delay (replica_of.delay)";
  if (!progress.lag) return "does not know its lag";
  if (*progress.lag > kMaxSwitchLag) return "is " + format_duration(*progress.lag) + " behind";

  const std::string series = data_series(input);
  if (protocol::is_older_series(report.series, series))
    return fmt::format("has MariaDB {}, which is older than {}", report.series, series);
  if (protocol::is_older_series(series, report.series) != params.upgrades)
    return "has changed its release series since the command started";
  return "";
}

/// Returns the site's status, or why a switch cannot start.
Result<SiteStatus> check_site_switch(const PolicyInput& input, const SiteSwitchParams& params) {
  ASSIGN_OR_RETURN(SiteStatus status, require_site_role(input, {SiteRole::Primary}));
  ASSIGN_OR_RETURN(const Pairing partner, require_partner(input.state));
  std::vector<std::string> obstacles = describe_unclosable_members(input);
  const auto report =
      std::ranges::find(status.replicas, partner.number, &protocol::ReplicaReport::number);
  const std::string obstacle = describe_partner_obstacle(
      input, params, report == status.replicas.end() ? protocol::ReplicaReport{} : *report);
  if (!obstacle.empty()) obstacles.push_back(partner.name + " " + obstacle);
  if (!status.sequences.empty())
    obstacles.push_back("these sequences would repeat values: " + join(status.sequences, ", "));
  if (!status.privileged_procedures.empty()) {
    obstacles.push_back("these procedures could still write here: " +
                        join(status.privileged_procedures, ", "));
  }
  if (obstacles.empty()) return status;
  return refusal(Reason::SiteSwitchRefused,
                 partner.name + " cannot take over now. Nothing was changed",
                 {.evidence = std::move(obstacles), .fix = {"skep status  # on both sites"}});
}

bool has_handed_site_over(const StepInput& input, const SiteStatus& status) {
  return status.role != SiteRole::Unknown && status.role != SiteRole::Superseded &&
         status.leadership.primary != site_number(input.state);
}

/// Returns the result of a switch that has handed the role over.
Done complete_site_handover(const StepInput& input, const SiteStatus& status) {
  const bool upgrades = std::get<SiteSwitchParams>(input.operation.params).upgrades;
  const std::string primary = site_name(input.state, input.config, status.leadership.primary);
  std::string summary = "The role of the primary has passed to " + primary +
                        ", which has every transaction. Point the applications at it";
  if (upgrades) summary += ". This site stays closed, with its data as it was";
  // A stop from this site's earlier time as a replica must not hold it back now.
  return {.entries = {Put{{{fact::kStopBefore, kUnset}}}}, .summary = std::move(summary)};
}

Failed fail_site_switch(std::string message, std::string cause) {
  return {{Code::Unavailable,
           std::move(message),
           Reason::SiteRoleNotChanged,
           {.cause = std::move(cause), .fix = {"skep status  # on both sites"}}}};
}

}  // namespace

Result<Plan> plan(const PolicyInput& input, const SiteSwitchParams& params) {
  RETURN_IF_ERROR(check_site_switch(input, params));
  Steps steps{{StepKind::HandOverSite}};
  // MariaDB cannot follow a newer series.
  if (!params.upgrades) steps.push_back({StepKind::FollowNewPrimary});
  return Plan{.title = "Switch the primary to " + promotable_pairing(input.state)->name,
              .steps = std::move(steps)};
}

Result<Steps> unwind(const PolicyInput& /*input*/, const Operation& operation,
                     const SiteSwitchParams&) {
  const Step& step = operation.steps[operation.current];
  if (step.kind == StepKind::HandOverSite)
    return step.state == StepState::Pending ? Steps{} : Steps{{StepKind::ReopenSite}};
  return refusal(Reason::OperationIrreversible,
                 "the switch cannot be aborted: this site has handed over its role",
                 {.fix = {"skep operation resume",
                          "skep replica switch  # afterwards on the new primary, to go back"}});
}

Outcome hand_over_site(const StepInput& input) {
  if (!has_step_begun(input)) {
    // After a crash, the plan's checks may be old.
    const auto ready = check_site_switch(input, std::get<SiteSwitchParams>(input.operation.params));
    if (ready) return request_site_action(input, *ready, protocol::SiteAction::Switch);
    if (input.elapsed <= kSiteReportDelay) return Wait{"checking both sites"};
    return Failed{ready.error()};
  }
  const auto status = current_site_status(input.fleet, input.now.tick);
  if (status && has_handed_site_over(input, *status)) return complete_site_handover(input, *status);
  if (status && status->role == SiteRole::Superseded) {
    return fail_site_switch("the partner was promoted by force meanwhile",
                            "This site is closed, and may have transactions that it lacks.");
  }
  if (status && has_answered_site_request(input, *status)) {
    return fail_site_switch("the switch was given up. This site is still the primary",
                            "A member did not close, or the partner did not catch up in time. "
                            "Nothing was lost.");
  }
  if (input.elapsed > kSiteChangeTimeout) {
    return fail_site_switch("the agents did not report the result of the switch in time",
                            "The request was withdrawn. `skep operation show` has the outcome.");
  }
  const bool is_closed = status && status->role == SiteRole::Switching;
  return Wait{is_closed ? "writes are paused until the partner has caught up"
                        : "waiting for the agents"};
}

/// The switch has succeeded whatever happens here, so this step neither fails it nor blocks.
Outcome follow_new_primary(const StepInput& input) {
  const auto status = current_site_status(input.fleet, input.now.tick);
  if (is_following_source(status)) return Done{};
  if (input.elapsed <= kSiteChangeTimeout) return Wait{"waiting for the new primary"};
  return Done{.state = StepState::Failed,
              .cause = "this site does not follow the new primary",
              .summary = input.operation.summary +
                         ". This site stays closed, and does not follow it yet. `skep status` "
                         "shows why here, and there whether it accepts writes"};
}

Outcome reopen_site(const StepInput& input) {
  const auto status = current_site_status(input.fleet, input.now.tick);
  if (status && has_handed_site_over(input, *status)) {
    Done done = complete_site_handover(input, *status);
    done.summary.insert(0, "It was too late to stop the switch. ");
    return done;
  }
  if (auto waiting = await_site_withdrawal(input, status)) return *std::move(waiting);
  if (status->role == SiteRole::Primary)
    return Done{.summary = "This site is still the primary, and nothing was lost"};
  return Done{.summary = fmt::format("This site has not handed over its role, but is closed as {}",
                                     protocol::to_string(status->role))};
}

}  // namespace skep::coordinator::operations
