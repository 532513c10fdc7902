#include "agent/live_import/follower.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "agent/effects/limits.h"
#include "agent/live_import/queries.h"
#include "common/log.h"
#include "common/strings.h"
#include "protocol/mariadb/replica_hold.h"

namespace skep::agent::live_import {
namespace {

constexpr Duration kObservationInterval{1'000};
/// The writer claims first. In a major upgrade it is the last to get the new series, whose writes
/// the older members may not understand.
constexpr Duration kWriterHeadStart{5'000};
/// Limits the starts of a replica that keeps being interrupted.
constexpr Duration kStartInterval{5'000};
constexpr Duration kMaxStatusAge{30'000};
/// Applications cannot write until the follower has finished.
constexpr Duration kFinishingInterval{50};
/// One harmless failure is often followed by another, and each stops the replica until it is seen.
constexpr Duration kIntervalAfterSkip{100};
/// The server ends a hold by itself, unless somebody has killed the statement that does so.
constexpr Duration kMaxObservedHold = protocol::replica_hold::kMaxTime + 5s;
/// These take 12 MB, and a few milliseconds in each observation.
constexpr std::int64_t kMaxRecordedGtids = 250'000;
/// Limits the binary logs that `skep import` must read after the follower of MySQL was lost. Each
/// new file position costs a new connection, which fetches the relay log again.
constexpr Duration kFilePositionInterval{60'000};
constexpr Duration kMaxRestartTime{3'000};

void keep_other_sites(protocol::SiteNumber own, GtidPosition& position) {
  std::erase_if(position.domains, [own](const auto& entry) {
    return protocol::site_of_domain(entry.first).value_or(own) == own;
  });
}

}  // namespace

void Follower::set_spec(const protocol::NodeSpec& spec) {
  node_ = spec.node;
  standing_.leaving = spec.self().drained || spec.galera.stopped || spec.down;
  standing_.paused = spec.paused;
  is_paired_ = spec.is_paired();
  if (is_paired_) return;
  standing_.site.reset();
  // A ledger that `skep state adopt` has rebuilt knows no import. That ends the one that was
  // running.
  if (!spec.live_import && !spec_) return;
  set_source(spec.live_import.value_or(protocol::ImportSpec{}));
}

void Follower::set_site_source(const protocol::ImportSpec& source, std::optional<SiteTerms> terms) {
  const auto progress = [](const std::optional<SiteTerms>& site) {
    return site ? std::tuple(site->may_connect, site->finishing, site->is_awaited)
                : std::tuple(false, false, false);
  };
  if (progress(terms) != progress(standing_.site)) probe_now();
  standing_.site = std::move(terms);
  set_source(standing_.site ? source : protocol::ImportSpec{});
}

void Follower::set_source(const protocol::ImportSpec& source) {
  if (spec_ == source) return;
  if (!spec_ || spec_->id != source.id) runs_until_ = standing_.has_reached_until = false;
  if (!change_.empty()) runs_until_ = false;
  spec_ = source;
  cleaned_up_ = false;
  change_.clear();
  change_error_.clear();
  status_.reset();
  keeps_status_until_ = Tick{};
  next_start_ = Tick{};
  probe_now();
}

void Follower::set_member(bool running) {
  running_ = running;
  if (running) return;
  runs_until_ = false;
  recorded_since_.reset();
  seen_.reset();
  change_.clear();
  status_.reset();
}

std::optional<Tick> Follower::due() const {
  if (!spec_ || cleaned_up_ || !running_ || awaiting_ != Awaiting::Nothing) return std::nullopt;
  return change_.empty() ? due_ : Tick{};
}

std::vector<Effect> Follower::next(Tick now) {
  awaiting_ = change_.empty() ? Awaiting::Observation : Awaiting::Change;
  if (awaiting_ == Awaiting::Change) return std::exchange(change_, {});
  due_ = now +
         (standing_.site && standing_.site->finishing ? kFinishingInterval : kObservationInterval);
  std::vector<Effect> effects = observation_queries();
  // Every member does this, because the follower may be lost just after such a grant. If it fails,
  // the next observation repeats it.
  if (!is_paired_ && !spec_->has_ended() && seen_ && seen_->in_primary)
    effects.push_back(lock_open_accounts());
  return effects;
}

void Follower::on_results(std::span<const EffectResult> results, bool is_writer, Tick now) {
  if (std::exchange(awaiting_, Awaiting::Nothing) == Awaiting::Observation) {
    auto seen = read_observation(results);
    if (seen && standing_.site) {
      keep_other_sites(standing_.site->own, seen->logged);
      keep_other_sites(standing_.site->own, seen->recorded);
    }
    if (seen && running_) on_observation(*seen, is_writer, now);
    return;
  }
  const auto failed = std::ranges::find(results, false, &EffectResult::has_value);
  change_error_ =
      failed == results.end() ? "" : truncated(failed->error().message, kMaxReportTextBytes);
  if (!change_error_.empty()) {
    runs_until_ = false;
  } else if (last_action_ == Action::Start || last_action_ == Action::ForgetRecorded) {
    recorded_since_.reset();
  } else if (last_action_ == Action::Stop && standing_.has_recorded_many) {
    probe_now();
  } else if (seen_ && seen_->replica.follows_by_file &&
             (last_action_ == Action::Stop || last_action_ == Action::Finish)) {
    probe_now();
  } else if (last_action_ == Action::SkipFailed) {
    due_ = std::min(due_, now + kIntervalAfterSkip);
  }
}

/// The position does not show it, because the GTID may be a number that no transaction has.
void Follower::track_until(const Observation& seen) {
  const Replica& replica = seen.replica;
  if (!seen.row || seen.row->holder != Holder::Self) standing_.has_reached_until = false;
  if (runs_until_ && !replica.is_running()) {
    standing_.has_reached_until =
        replica.configured && replica.receive_errno == 0 && replica.apply_errno == 0;
    runs_until_ = false;
  }
}

void Follower::on_observation(const Observation& seen, bool is_writer, Tick now) {
  if (!seen.row || seen.row->holder != Holder::Absent) {
    vacant_since_.reset();
  } else if (!vacant_since_) {
    vacant_since_ = now;
  }
  standing_.may_claim = is_writer || now - vacant_since_.value_or(now) >= kWriterHeadStart;
  held_since_ = seen.replica.is_held ? std::optional(held_since_.value_or(now)) : std::nullopt;
  standing_.is_held_too_long = now - held_since_.value_or(now) > kMaxObservedHold;
  running_since_ =
      seen.replica.is_running() ? std::optional(running_since_.value_or(now)) : std::nullopt;
  standing_.is_file_position_old = now - running_since_.value_or(now) >= kFilePositionInterval;
  if (!recorded_since_ && seen.in_primary) recorded_since_ = seen.seqno;
  standing_.has_recorded_many =
      !seen.is_recorded_on_disk &&
      seen.seqno - recorded_since_.value_or(seen.seqno) > kMaxRecordedGtids;
  cleaned_up_ = spec_->has_ended() && !seen.replica.configured;
  observed_at_ = now;
  seen_ = seen;
  track_until(seen);
  if (!seen.in_primary) {
    status_.reset();
  } else if (now >= keeps_status_until_ || seen.replica.is_running()) {
    status_ = describe(*spec_, seen);
  }

  const Change change = decide(*spec_, standing_, seen);
  if (change.action == Action::Stop && seen.replica.follows_by_file)
    keeps_status_until_ = now + kMaxRestartTime;
  if (change.action == Action::None) change_error_.clear();
  if (change.action == Action::Stop || change.action == Action::StopReceiving) runs_until_ = false;
  if (change.action == Action::Start) {
    if (now < next_start_) return;
    next_start_ = now + kStartInterval;
    runs_until_ = standing_.site && !standing_.site->until.empty();
    log::info("import_starting", {{"position", change.file_position ? change.file_position->text()
                                                                    : change.position.text()}});
  }
  if (change.action == Action::SkipFailed)
    log::info("import_skipping", {{"error", seen.replica.apply_error}});
  last_action_ = change.action;
  change_ = change_effects(change, seen, *spec_, node_, standing_.site);
  // One step leads to the next, and a site that has changed roles should not wait for each.
  if (standing_.site && change.action == Action::Claim) probe_now();
}

std::optional<protocol::ImportStatus> Follower::status(Tick now) const {
  if (is_paired_ || !status_ || spec_->has_ended() || now - observed_at_ > kMaxStatusAge)
    return std::nullopt;
  protocol::ImportStatus status = *status_;
  if (status.state == protocol::ImportState::Waiting && !change_error_.empty()) {
    status.state = protocol::ImportState::Blocked;
    status.error = change_error_;
  }
  return status;
}

}  // namespace skep::agent::live_import
