// `skep replica stop` and `skep replica resume`. Each records a lasting fact, and then watches the
// replica. The fact stays in force however the operation ends.
//
// Both are repairs. They disrupt no node, and a stop cannot wait: the delay is running out.

#include <fmt/format.h>

#include "common/explanation.h"
#include "common/reasons/operations.h"
#include "coordinator/model/errors.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/operations/definitions.h"
#include "coordinator/operations/site_support.h"

namespace skep::coordinator::operations {
namespace {

using protocol::SiteRole;
using protocol::SiteStatus;

/// A replica with no more lag than this has applied all that it has received.
constexpr Duration kCaughtUpLag{3'000};

/// Returns the sequence number that the replica has reached in the domain of `gtid`, if any.
std::optional<std::uint64_t> applied_site_sequence(const SiteStatus& status,
                                                   const protocol::Gtid& gtid) {
  const auto site = protocol::site_of_domain(gtid.domain);
  if (!site || !status.progress) return std::nullopt;
  const auto last = last_gtid_of(*site, status.progress->position);
  return last ? std::optional(last->sequence) : std::nullopt;
}

/// A stop suspends the delay, so one at a GTID that never comes would let the replica apply the
/// very transaction that it is meant to hold back.
Result<void> check_stop_gtid(const PolicyInput& input, const SiteStatus& status,
                             const std::string& text) {
  const auto gtid = protocol::parse_gtid(text);
  const auto site = gtid ? protocol::site_of_domain(gtid->domain) : std::nullopt;
  const auto applied = site ? applied_site_sequence(status, *gtid) : std::nullopt;
  const protocol::SiteNumber primary = status.leadership.primary;
  const bool is_from_other_site = site && *site != site_number(input.state);
  const bool is_from_known_primary = site == primary || applied.has_value();
  if (!is_from_other_site || !is_from_known_primary) {
    return refusal(
        Reason::CannotStopThere, text + " is not a GTID of the primary. Nothing was changed",
        {.cause =
             fmt::format("Its GTIDs start with {}.", protocol::binlog_identity(primary).domain),
         .fix = {"skep backup events  # on the primary"}});
  }
  if (!applied || *applied < gtid->sequence) return {};
  return refusal(Reason::CannotStopThere, "the replica has already applied " + text,
                 {.evidence = {"Its position is " + status.progress->position + "."},
                  .fix = {"skep restore  # to go back further, from a backup"}});
}

}  // namespace

Result<Plan> plan(const PolicyInput& input, const SiteStopParams& params) {
  ASSIGN_OR_RETURN(const SiteStatus status, require_site_role(input, {SiteRole::Replica}));
  RETURN_IF_ERROR(check_stop_gtid(input, status, params.before));
  return Plan{.title = "Stop the replica before " + params.before,
              .steps = {{StepKind::RecordStop}, {StepKind::AwaitStop}},
              .is_repair = true};
}

Result<Plan> plan(const PolicyInput& input, const SiteResumeParams& /*params*/) {
  RETURN_IF_ERROR(require_site_role(input, {SiteRole::Replica}));
  return Plan{.title = "Resume the replica",
              .steps = {{StepKind::RecordResumption}, {StepKind::AwaitFollowing}},
              .is_repair = true};
}

Outcome record_stop(const StepInput& input) {
  const std::string& before = std::get<SiteStopParams>(input.operation.params).before;
  return Done{.entries = {Put{{{fact::kStopBefore, before}}}},
              .superseded = suspended_site_operations(input),
              .summary = "The stop stays in force until you run `skep replica resume`"};
}

Outcome await_stop(const StepInput& input) {
  const std::string& before = std::get<SiteStopParams>(input.operation.params).before;
  const auto status = current_site_status(input.fleet, input.now.tick);
  if (status && status->progress) {
    if (const auto usable = check_stop_gtid(input, *status, before); !usable)
      return Failed{with_fix(usable.error(), {"skep replica resume  # to end the stop"})};
    const protocol::ReplicaProgress& progress = *status->progress;
    const protocol::Gtid gtid = *protocol::parse_gtid(before);
    const std::string place = fmt::format("{}, with the data of {}", progress.position,
                                          format_rfc3339(status->data_as_of));
    // At first, a report may still be about an earlier stop.
    const bool is_current = input.elapsed > kSiteReportDelay ||
                            applied_site_sequence(*status, gtid) == gtid.sequence - 1;
    if (progress.state == protocol::FollowState::Stopped && is_current)
      return Done{.summary =
                      "The replica has stopped at " + place + ". " + input.operation.summary};
    if (is_following_source(status)) {
      const bool has_caught_up = progress.lag && *progress.lag <= kCaughtUpLag;
      if (!has_caught_up || input.elapsed <= kSiteReportDelay) return Wait{"at " + place};
      return Done{.summary = fmt::format("The replica has caught up, and {} has not come yet. {}",
                                         before, input.operation.summary)};
    }
  }
  if (input.elapsed <= kSiteChangeTimeout) return Wait{"waiting for the follower"};
  return Failed{{Code::TimedOut,
                 "the replica is not following, and has not reached " + before,
                 Reason::FollowerTimedOut,
                 {.cause = input.operation.summary + ".",
                  .evidence = following_evidence(status),
                  .fix = {"skep status"}}}};
}

Outcome record_resumption(const StepInput& input) {
  const std::uint64_t resumptions = input.state.get(fact::kResumptions) + 1;
  return Done{.entries = {Put{{{fact::kStopBefore, kUnset}, {fact::kResumptions, resumptions}}}},
              .superseded = suspended_site_operations(input)};
}

Outcome await_following(const StepInput& input) {
  const auto status = current_site_status(input.fleet, input.now.tick);
  if (is_following_source(status)) return Done{};
  if (input.elapsed <= kSiteChangeTimeout) return Wait{"waiting for the follower"};
  return Failed{{Code::TimedOut,
                 "the replica was told to resume, but is not following",
                 Reason::FollowerTimedOut,
                 {.evidence = following_evidence(status), .fix = {"skep status"}}}};
}

}  // namespace skep::coordinator::operations
