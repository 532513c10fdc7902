// What should this node's backup service write, so that the cluster has one backup node?
//
// The backup node archives the binlogs and starts the jobs that are due. Each service describes
// itself in a replicated row, as a *candidate* with *drawbacks*. Another row names the *holder* of
// the role. The role is *vacant* unless the holder is a candidate whose member is in Galera's
// Primary view. Every service calls next() about once a second, with what its own member shows.
//
// Taking the role is a compare-and-set on the holder's row, so one of several concurrent claims
// wins. Nothing fences a former holder, and nothing needs to: two holders only archive some
// transactions twice. It is worse to have none, because what is not archived cannot be restored.
// So these rules rather take the role than wait. agent/ELECTIONS.md compares them with the others.

#include "agent/backup/schedule/election.h"

#include <algorithm>
#include <tuple>

#include "agent/backup/schedule/problems.h"

namespace skep::backup {
namespace {

/// How long each candidate has to take a vacant role before the next one tries.
constexpr Duration kElectionTurn{4'000};

/// These tuples compare in order, so the worst drawback is first, and the lower tuple is better.
auto archive_drawbacks_of(const Candidate& candidate) {
  return std::pair(candidate.no_repository, candidate.cannot_archive);
}

auto drawbacks_of(const Candidate& candidate, const MemberView& view) {
  return std::tuple(archive_drawbacks_of(candidate), candidate.standby,
                    candidate.node == view.writer);
}

bool has_better_candidate(const MemberView& view, const Candidate& self) {
  return std::ranges::any_of(view.candidates, [&](const Candidate& other) {
    return drawbacks_of(other, view) < drawbacks_of(self, view);
  });
}

bool has_better_archiver(const MemberView& view, const Candidate& self) {
  return std::ranges::any_of(view.candidates, [&](const Candidate& other) {
    return archive_drawbacks_of(other) < archive_drawbacks_of(self);
  });
}

}  // namespace

const Candidate* MemberView::find(const NodeId& node) const {
  const auto found = std::ranges::find(candidates, node, &Candidate::node);
  return found == candidates.end() ? nullptr : &*found;
}

/// Galera's view shows a member that fails, but not a service that hangs or has died beside it.
bool Election::is_holder_silent(const MemberView& view, Tick now) {
  const std::pair heartbeat(view.holder, view.heartbeat);
  // A member that is not Synced may not have applied the latest one.
  if (std::exchange(heartbeat_, heartbeat) != heartbeat || !view.synced) heartbeat_at_ = now;
  // The service of an earlier release writes no heartbeat, so its silence means nothing.
  if (view.heartbeat == 0 || now - heartbeat_at_ < kHeartbeatTimeout) return false;
  heartbeat_at_ = now;  // If the cause is that all commits wait, so does the removal.
  return true;
}

std::optional<RoleChange> Election::next(const MemberView& view, const Candidate& self, bool busy,
                                         Tick now) {
  // All services must rank the same rows, so this one does nothing else until its own is right. An
  // impostor's row would count as a live candidate, or holder, for as long as this member is up.
  const Candidate* stored = view.find(self.node);
  const bool is_registered = stored != nullptr && *stored == self;
  if (!is_registered || view.has_impostor) {
    *this = {};
    return RoleChange::Register;
  }
  if (view.holder == self.node) return next_as_holder(view, self, busy, now);
  const bool is_vacant = view.find(view.holder) == nullptr;
  if (is_vacant) return next_while_vacant(view, self, now);

  // Even a better candidate does not take the role from a holder that works. It waits for the
  // holder to resign, because only that knows whether it is in the middle of a job.
  vacant_since_.reset();
  keep_until_ = {};
  fallbacks_ = 0;
  return is_holder_silent(view, now) ? std::optional(RoleChange::RemoveHolder) : std::nullopt;
}

std::optional<RoleChange> Election::next_as_holder(const MemberView& view, const Candidate& self,
                                                   bool busy, Tick now) {
  // A better candidate has let its turn pass, so its service is probably dead. Resigning at once
  // would only leave the role vacant again, over and over. So each such attempt waits longer.
  const bool has_better = has_better_candidate(view, self);
  const bool has_just_taken_role = vacant_since_.has_value();
  if (has_just_taken_role && has_better) keep_until_ = now + slow_retry_delay(++fallbacks_);
  vacant_since_.reset();

  // A lesser drawback can wait for the end of a job. Archiving cannot, because a job may take
  // hours. Only a strictly better candidate counts, so the role rests once all have the same fault.
  const bool should_resign = busy ? has_better_archiver(view, self) : has_better;
  if (should_resign && now >= keep_until_) return RoleChange::Resign;
  return view.absent.empty() ? std::nullopt : std::optional(RoleChange::RemoveAbsent);
}

/// The candidates take turns, the best first, and by name among equals. The turns only decide who
/// is likely to win. If two claim at once, the compare-and-set still admits one.
std::optional<RoleChange> Election::next_while_vacant(const MemberView& view, const Candidate& self,
                                                      Tick now) {
  heartbeat_ = {};
  if (!vacant_since_) vacant_since_ = now;
  const auto rank = [&](const Candidate& candidate) {
    return std::pair(drawbacks_of(candidate, view), candidate.node);
  };
  const auto ahead = std::ranges::count_if(
      view.candidates, [&](const Candidate& other) { return rank(other) < rank(self); });
  if (now < *vacant_since_ + kElectionTurn * ahead) return std::nullopt;
  return RoleChange::Take;
}

}  // namespace skep::backup
