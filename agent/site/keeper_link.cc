// The part of Keeper that concerns the other site, and the follower.

#include <algorithm>
#include <utility>

#include "agent/site/following.h"
#include "agent/site/keeper.h"
#include "common/strings.h"
#include "protocol/limits.h"

namespace skep::agent::site {
namespace {

using protocol::FollowState;

/// It takes about this long to try three members that have lost power.
constexpr Duration kUnreachableAfter{15'000};

void append_new(const std::vector<std::string>& more, std::vector<std::string>& addresses) {
  for (const std::string& address : more) {
    if (!contains(addresses, address)) addresses.push_back(address);
  }
}

/// Only the domains of `start` count.
bool has_passed(GtidPosition logged, const GtidPosition& start) {
  std::erase_if(logged.domains,
                [&](const auto& entry) { return !start.domains.contains(entry.first); });
  return start.distance_to(logged) > 0;
}

}  // namespace

bool Keeper::is_follower() const {
  const auto& seen = follower_.observation();
  return follows() && seen && seen->row && seen->row->holder == live_import::Holder::Self;
}

/// A replica whose record is missing gets a new one only by following.
bool Keeper::follows() const {
  if (!spec_->is_paired()) return false;
  if (role_ == protocol::SiteRole::Unknown) return site().known.primary != site().number;
  return role_ == protocol::SiteRole::Replica || role_ == protocol::SiteRole::Promoting;
}

std::vector<std::string> Keeper::addresses_of(const protocol::PairedSite& other) const {
  std::vector<std::string> addresses;
  if (const auto row = seen_->reports.find(other.number); row != seen_->reports.end())
    addresses = row->second.addresses;
  if (link_.last_answer()) append_new(link_.last_answer()->sample.addresses, addresses);
  append_new(other.addresses, addresses);
  return addresses;
}

GtidPosition Keeper::applied() const {
  const auto& seen = follower_.observation();
  if (!seen || !seen->row) return {};
  GtidPosition position = seen->row->checkpoint;
  position.advance_to(seen->logged);
  return position;
}

SourceNeeds Keeper::needs() const {
  const Record* record = governing_record(site(), seen_->member, link_.last_answer());
  return source_needs(site(), seen_->member, record, applied());
}

void Keeper::direct_link_and_follower(Tick now) {
  if (!spec_->is_paired()) return link_.clear_target();
  const protocol::PairedSite* other = follows() ? site().source() : site().partner();
  if (seen_ && other != nullptr && (local_.is_writer || is_follower())) {
    link_.set_target(*spec_, *other, addresses_of(*other));
  } else {
    link_.clear_target();
  }
  if (!follows()) return follower_.set_site_source({}, std::nullopt);

  const auto& following = follower_.observation();
  if (following && following->replica.source_lacks_position())
    link_.note_missing_binlogs(following->replica.address, now);
  const bool is_connected = following && following->replica.is_connected();
  const Answer* member = is_connected ? nullptr : link_.recent_answer(now);
  if (member != nullptr && link_.fitness(*member, needs()) != Fitness::Fit) member = nullptr;
  const Record* record =
      seen_ ? governing_record(site(), seen_->member, link_.last_answer()) : nullptr;
  live_import::SiteTerms terms = site_terms(site(), record, member);
  terms.finishing = role_ == protocol::SiteRole::Promoting;
  // A replica that is held learns of a switch only over the link.
  const Answer* answer = link_.recent_answer(now);
  terms.is_awaited = site().partner() != nullptr && answer != nullptr && answer->sample.record &&
                     answer->sample.record->phase != Phase::Serving;
  follower_.set_site_source(import_spec(*spec_, member), std::move(terms));
}

std::optional<RunSql> Keeper::prepare_following(Tick now) const {
  const auto& following = follower_.observation();
  if (role_ != protocol::SiteRole::Replica || !following || !following->row_is_known)
    return std::nullopt;
  if (!following->row) {
    const Record* record = governing_record(site(), seen_->member, link_.last_answer());
    const auto start =
        record != nullptr ? start_position(site(), seen_->member, *record) : std::nullopt;
    if (!start) return std::nullopt;
    // The row may have been lost after some progress.
    const bool is_exact = !has_passed(seen_->member.logged, *start);
    return create_follower_row(uuid_of(seen_->member.history), *start, is_exact);
  }
  if (following->row->id != follower_id(site())) return resume_following(follower_id(site()));

  // The source's machines are replaced in time, and the spec has only the first ones.
  const SiteNumber source = site().source()->number;
  const Answer* answer = link_.recent_answer(now);
  const auto row = seen_->reports.find(source);
  if (answer == nullptr || row == seen_->reports.end()) return std::nullopt;
  const auto is_stored = [&](const auto& each) { return contains(row->second.addresses, each); };
  if (std::ranges::all_of(answer->sample.addresses, is_stored)) return std::nullopt;
  std::vector<std::string> addresses = answer->sample.addresses;
  append_new(row->second.addresses, addresses);
  return store_addresses(source, addresses);
}

std::optional<Report> Keeper::report(Tick now) const {
  if (!seen_ || !seen_->member.record) return std::nullopt;
  const Record& record = *seen_->member.record;
  Report report = report_of(record);
  report.series = seen_->member.series;
  report.addresses = seen_->member.addresses;
  if (follows()) {
    // The follower knows best. If there is none, the writer says why.
    const auto& seen = follower_.observation();
    if (seen && seen->row && seen->row->holder == live_import::Holder::InView) return std::nullopt;
    report.progress = progress(now);
    return report;
  }
  // A former primary may be unable to reach this site, and must still learn of the promotion.
  const auto& answer = link_.last_answer();
  const bool is_unaware = answer && answer->sample.record &&
                          answer->sample.record->leadership.epoch < record.leadership.epoch;
  return is_unaware ? std::optional(report) : std::nullopt;
}

FollowState Keeper::follow_state(Tick now) const {
  const auto& seen = follower_.observation();
  if (!seen || !seen->row_is_known) return FollowState::Waiting;
  if (seen->row && !seen->row->error.empty()) return FollowState::CannotApply;
  if (is_follower() && follower_.has_reached_until()) return FollowState::Stopped;
  const bool applies = seen->replica.applying || seen->replica.is_held;
  if (is_follower() && applies && seen->replica.is_connected()) return FollowState::Following;

  const Record* record = governing_record(site(), seen_->member, link_.last_answer());
  if (!seen->row && record != nullptr && !start_position(site(), seen_->member, *record))
    return FollowState::PositionUnknown;
  const bool is_vacant = seen->row && seen->row->holder == live_import::Holder::Absent;
  if (is_vacant && !live_import::resume_position(*seen)) return FollowState::PositionUnknown;
  // Only the follower, or else the writer, has tried the source.
  if (!is_follower() && (!local_.is_writer || (seen->row && !is_vacant)))
    return FollowState::Waiting;

  const auto& answer = link_.last_answer();
  const Fitness fitness = answer ? link_.fitness(*answer, needs()) : Fitness::Fit;
  if (fitness == Fitness::OtherHistory) return FollowState::HistoryChanged;
  if (link_.do_all_lack_binlogs()) return FollowState::BinlogsMissing;
  if (now - (answer ? answer->at : role_since_) > kUnreachableAfter)
    return FollowState::SourceUnreachable;
  return describe_problem(now).empty() ? FollowState::Waiting : FollowState::Blocked;
}

/// The lag is measured on the primary's clock, unless this agent has never had an answer.
protocol::ReplicaProgress Keeper::progress(Tick now) const {
  protocol::ReplicaProgress progress{.state = follow_state(now),
                                     .position = applied().text(),
                                     .delay = site().delay,
                                     .differs = site().differs};
  const MemberSample& own = seen_->member;
  if (!own.record) return progress;
  const auto& answer = link_.last_answer();
  Utc source_time = own.time;
  if (answer && answer->sample.record) {
    const MemberSample& source = answer->sample;
    // The heartbeat of a source that has lost the primary's role lags itself, or stands still.
    const bool is_primary = source.record->leadership.primary == site().source()->number;
    source_time = (is_primary ? source.record->heartbeat : source.time) + (seen_at_ - answer->at);
  }
  progress.lag =
      std::clamp(source_time - own.record->heartbeat, Duration{0}, protocol::kMaxDuration);
  return progress;
}

std::string Keeper::describe_problem(Tick now) const {
  if (!follows()) return error_.empty() ? link_.error() : error_;
  const auto& seen = follower_.observation();
  if (seen && seen->row && !seen->row->error.empty()) return seen->row->error;
  const Answer* answer = link_.recent_answer(now);
  if (answer != nullptr && link_.fitness(*answer, needs()) == Fitness::NewerSeries)
    return "the source runs MariaDB " + answer->sample.series + ", which is newer";
  const std::string replica_error = seen ? seen->replica.receive_error : "";
  for (const std::string* error :
       {&error_, &follower_.change_error(), &link_.error(), &replica_error}) {
    if (!error->empty()) return *error;
  }
  return "";
}

}  // namespace skep::agent::site
