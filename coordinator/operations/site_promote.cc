// `skep replica promote` and `skep replica confirm`: the site opens as the primary on the
// operator's word, without its partner's consent. Both are repairs, as writes wait for them.

#include <fmt/format.h>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/model/nodes/routing.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/site_support.h"
#include "coordinator/operations/steps/support.h"

namespace skep::coordinator::operations {
namespace {

using protocol::SiteRole;
using protocol::SiteStatus;

Error site_epoch_changed_error() {
  return refusal(Reason::WrongSiteRole,
                 "the primary has changed since you confirmed, so this site stays closed",
                 {.fix = {"skep status  # on both sites"}});
}

Plan plan_site_opening(std::string title) {
  return {.title = std::move(title),
          .steps = {{StepKind::BecomePrimary}, {StepKind::OpenSite}},
          .is_repair = true};
}

Steps unwind_site_opening(const Operation& operation) {
  const Step& step = operation.steps[operation.current];
  const bool has_asked = step.kind == StepKind::BecomePrimary && step.state != StepState::Pending;
  return has_asked ? Steps{{StepKind::WithdrawPromotion}} : Steps{};
}

bool is_forced_promotion(const StepInput& input) {
  return std::holds_alternative<SitePromoteParams>(input.operation.params);
}

std::uint64_t confirmed_site_epoch(const StepInput& input) {
  const OperationParams& params = input.operation.params;
  return is_forced_promotion(input) ? std::get<SitePromoteParams>(params).epoch
                                    : std::get<SiteConfirmParams>(params).epoch;
}

/// After a promotion, the other members are unconfirmed until they have seen the writer open.
bool is_site_about_to_open(const StepInput& input, const SiteStatus& status) {
  return is_forced_promotion(input) && status.role == SiteRole::Unconfirmed &&
         status.leadership.primary == site_number(input.state);
}

std::string describe_site_inheritance(const Pairing& former, const SiteStatus& status) {
  const auto last = last_gtid_of(former.number, status.inherited);
  if (!last) return "It has no transaction of " + former.name;
  return fmt::format("The last transaction that it has from {} is {}, of {}", former.name,
                     protocol::to_string(*last), format_rfc3339(status.inherited_at));
}

/// Returns the result of a request that has made the site the primary.
Done complete_site_promotion(const StepInput& input, const SiteStatus& status) {
  std::string summary = "This site is the primary";
  const Pairing* former = promotable_pairing(input.state);
  if (is_forced_promotion(input) && former != nullptr)
    summary += ". " + describe_site_inheritance(*former, status);
  // The stop ends only now. Any earlier, the replica would apply the transaction that it holds
  // back.
  return {.entries = {Put{{{fact::kStopBefore, kUnset}}}},
          .superseded = suspended_site_operations(input),
          .summary = std::move(summary)};
}

bool is_site_writer_open(const StepInput& input) {
  const auto writer = current_writer(input.fleet, input.now.tick);
  const NodeState* node = writer ? input.fleet.find(*writer) : nullptr;
  if (node == nullptr || node->phase != Phase::Online || !node->health) return false;
  const auto& site = node->health->site;
  return site && site->writable;
}

}  // namespace

Result<Plan> plan(const PolicyInput& input, const SitePromoteParams& params) {
  ASSIGN_OR_RETURN(const SiteStatus status,
                   require_site_role(input, {SiteRole::Replica, SiteRole::Superseded}));
  RETURN_IF_ERROR(require_partner(input.state));
  if (status.leadership.epoch != params.epoch) return site_epoch_changed_error();
  return plan_site_opening("Promote " + input.config.cluster + " by force");
}

Result<Plan> plan(const PolicyInput& input, const SiteConfirmParams& params) {
  ASSIGN_OR_RETURN(const SiteStatus status, require_site_role(input, {SiteRole::Unconfirmed}));
  if (status.leadership.epoch != params.epoch) return site_epoch_changed_error();
  return plan_site_opening("Confirm " + input.config.cluster + " as the primary");
}

Result<Steps> unwind(const PolicyInput& /*input*/, const Operation& operation,
                     const SitePromoteParams&) {
  return unwind_site_opening(operation);
}

Result<Steps> unwind(const PolicyInput& /*input*/, const Operation& operation,
                     const SiteConfirmParams&) {
  return unwind_site_opening(operation);
}

Outcome become_primary(const StepInput& input) {
  const auto status = current_site_status(input.fleet, input.now.tick);
  const bool timed_out = input.elapsed > kSiteChangeTimeout;
  if (!status || status->role == SiteRole::Unknown) {
    if (!timed_out) return Wait{"waiting for the members"};
    return Blocked{{Code::Unavailable,
                    "no member reports the site's role",
                    Reason::SiteRoleNotChanged,
                    {.fix = {"skep status"}}}};
  }
  if (status->role == SiteRole::Primary) return complete_site_promotion(input, *status);
  // This has no time limit. A delayed replica may have hours of transactions to apply.
  if (status->role == SiteRole::Promoting) {
    return Wait{status->error.empty() ? "applying the transactions that have arrived"
                                      : status->error};
  }
  if (is_site_about_to_open(input, *status)) return complete_site_promotion(input, *status);
  if (status->leadership.epoch != confirmed_site_epoch(input))
    return Failed{site_epoch_changed_error()};
  if (!has_step_begun(input)) {
    using protocol::SiteAction;
    return request_site_action(
        input, *status, is_forced_promotion(input) ? SiteAction::Promote : SiteAction::Confirm);
  }
  if (!timed_out) return Wait{"waiting for the agents"};
  return Failed{{Code::TimedOut,
                 "the agents did not make this site the primary in time",
                 Reason::SiteRoleNotChanged,
                 {.cause = "The request was withdrawn. `skep operation show` has the outcome.",
                  .evidence = following_evidence(status),
                  .fix = {"skep status"}}}};
}

Outcome open_site(const StepInput& input) {
  if (is_site_writer_open(input)) return Done{};
  if (input.elapsed <= kSiteChangeTimeout) return Wait{"waiting for the writer"};
  return Failed{{Code::TimedOut,
                 "this site has become the primary, but its writer does not accept writes",
                 Reason::SiteNotOpened,
                 {.evidence = {input.operation.summary + "."}, .fix = {"skep status"}}}};
}

Outcome withdraw_promotion(const StepInput& input) {
  const auto status = current_site_status(input.fleet, input.now.tick);
  if (status && (status->role == SiteRole::Primary || is_site_about_to_open(input, *status))) {
    Done done = complete_site_promotion(input, *status);
    done.summary.insert(0, "It was too late to withdraw the request. ");
    return done;
  }
  if (auto waiting = await_site_withdrawal(input, status)) return *std::move(waiting);
  return Done{.summary = "This site has not become the primary, and stays closed"};
}

}  // namespace skep::coordinator::operations
