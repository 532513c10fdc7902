#include "agent/backup/schedule/election.h"

#include <algorithm>
#include <tuple>

#include "agent/backup/schedule/problems.h"

namespace skep::backup {
namespace {

/// How long each candidate has to take a vacant role before the next one tries.
constexpr Duration kElectionTurn{4'000};

auto archive_drawbacks_of(const Candidate& candidate) {
  return std::pair(candidate.no_repository, candidate.cannot_archive);
}

auto drawbacks_of(const Candidate& candidate, const MemberView& view) {
  return std::tuple(archive_drawbacks_of(candidate), candidate.standby,
                    candidate.node == view.writer);
}

}  // namespace

const Candidate* MemberView::find(const NodeId& node) const {
  const auto found = std::ranges::find(candidates, node, &Candidate::node);
  return found == candidates.end() ? nullptr : &*found;
}

bool Election::is_holder_silent(const MemberView& view, Tick now) {
  const std::pair heartbeat(view.holder, view.heartbeat);
  // A member that is not Synced may not have applied the latest one.
  if (std::exchange(heartbeat_, heartbeat) != heartbeat || !view.synced) heartbeat_at_ = now;
  if (view.heartbeat == 0 || now - heartbeat_at_ < kHeartbeatTimeout) return false;
  heartbeat_at_ = now;  // If the cause is that all commits wait, so does the removal.
  return true;
}

std::optional<RoleChange> Election::next(const MemberView& view, const Candidate& self, bool busy,
                                         Tick now) {
  const Candidate* stored = view.find(self.node);
  if (stored == nullptr || *stored != self || view.has_impostor) {
    *this = {};
    return RoleChange::Register;
  }
  const auto own = drawbacks_of(self, view);
  const bool has_better = std::ranges::any_of(
      view.candidates, [&](const Candidate& other) { return drawbacks_of(other, view) < own; });

  if (view.holder == self.node) {
    if (vacant_since_ && has_better) keep_until_ = now + slow_retry_delay(++fallbacks_);
    vacant_since_.reset();
    const bool can_another_archive =
        std::ranges::any_of(view.candidates, [&](const Candidate& other) {
          return archive_drawbacks_of(other) < archive_drawbacks_of(self);
        });
    if ((busy ? can_another_archive : has_better) && now >= keep_until_) return RoleChange::Resign;
    return view.absent.empty() ? std::nullopt : std::optional(RoleChange::RemoveAbsent);
  }
  if (view.find(view.holder) != nullptr) {
    vacant_since_.reset();
    keep_until_ = {};
    fallbacks_ = 0;
    return is_holder_silent(view, now) ? std::optional(RoleChange::RemoveHolder) : std::nullopt;
  }
  heartbeat_ = {};
  if (!vacant_since_) vacant_since_ = now;
  const auto ahead = std::ranges::count_if(view.candidates, [&](const Candidate& other) {
    return std::pair(drawbacks_of(other, view), other.node) < std::pair(own, self.node);
  });
  if (now < *vacant_since_ + kElectionTurn * ahead) return std::nullopt;
  return RoleChange::Take;
}

}  // namespace skep::backup
