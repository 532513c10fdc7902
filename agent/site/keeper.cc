#include "agent/site/keeper.h"

#include <algorithm>
#include <utility>

#include "agent/effects/limits.h"
#include "agent/routing/tables.h"
#include "agent/site/following.h"
#include "common/log.h"
#include "common/reasons/galera.h"
#include "common/strings.h"

namespace skep::agent::site {
namespace {

using protocol::SiteRole;

constexpr Duration kSiteObservationInterval{1'000};
constexpr Duration kLinkInterval{2'000};
/// While applications wait for the site to open. That is over soon, or else takes an operator.
constexpr Duration kHurriedInterval{100};
constexpr Duration kMaxHurry = kSwitchTimeout;
constexpr Duration kSiteHeartbeatInterval{900};
constexpr Duration kPairingCheckInterval{10'000};
constexpr Duration kDisconnectInterval{3'000};
/// For how long a confirmation or another member's mark counts, before it is in the own mark.
constexpr Duration kMaxEvidenceAge{5'000};
constexpr Duration kMaxSiteStatusAge{15'000};

Phase phase_of(const std::optional<Observation>& seen) {
  return seen && seen->member.record ? seen->member.record->phase : Phase::Serving;
}

}  // namespace

void Keeper::set_spec(const protocol::NodeSpec& spec) {
  if (!spec.site || spec.down || spec.is_arbitrator()) {
    spec_.reset();
    return forget_member();
  }
  if (!spec_ || spec_->site != spec.site) {
    planned_.reset();
    check_due_ = Tick{};
    disconnect_due_ = spec.site->unpaired.empty() ? std::nullopt : std::optional(Tick{});
    is_finished_ = false;
    hurry_until_ = seen_at_ + kMaxHurry;
    probe_now();
  }
  spec_ = spec;
}

void Keeper::forget_member() {
  seen_.reset();
  planned_.reset();
  role_ = SiteRole::Unknown;
  confirmed_at_.reset();
  marks_.clear();
  link_.clear_target();
  is_finished_ = false;
}

/// Nothing changes after the last pairing has ended.
bool Keeper::is_current(Tick now) const {
  return seen_ && (is_finished_ || now - seen_at_ <= kMaxSiteStatusAge);
}

bool Keeper::is_active() const {
  return spec_ && local_.member_running && !is_finished_;
}

bool Keeper::is_closed() const {
  return spec_ && spec_->is_paired() && !(seen_ && seen_->member.gate.is_open());
}

Duration Keeper::interval(Duration usual) const {
  const bool is_awaited =
      phase_of(seen_) != Phase::Serving || site().request || role_ == SiteRole::Unconfirmed;
  return is_awaited && seen_at_ < hurry_until_ ? kHurriedInterval : usual;
}

std::optional<Tick> Keeper::marks_due() const {
  const bool are_needed =
      role_ == SiteRole::Unconfirmed || (role_ == SiteRole::Switching && local_.is_writer);
  if (!are_needed || marks_in_flight_ || !seen_) return std::nullopt;
  return marks_asked_at_ + interval(kSiteObservationInterval);
}

std::optional<Tick> Keeper::due() const {
  if (!is_active()) return std::nullopt;
  std::optional<Tick> own;
  if (step_ == Step::None) own = planned_ ? Tick{} : observation_due_;
  return earliest(own, earliest(marks_due(), link_.due(interval(kLinkInterval))));
}

std::vector<Batch> Keeper::advance(const LocalNode& local, Tick now) {
  local_ = local;
  if (!local.member_running || (seen_ && !is_current(now))) forget_member();
  if (!is_active()) return {};
  direct_link_and_follower(now);

  std::vector<Batch> batches;
  if (step_ == Step::None && planned_) {
    step_ = planned_->first;
    batches.push_back({Activity::OwnMember, {std::move(planned_->second)}});
    planned_.reset();
  } else if (step_ == Step::None && observation_due_ <= now) {
    batches.push_back({Activity::OwnMember, observe(now)});
  }
  if (const auto due = marks_due(); due && *due <= now) {
    if (auto probes = ask_for_marks(now); !probes.empty())
      batches.push_back({Activity::OtherMembers, std::move(probes)});
  }
  if (const auto due = link_.due(interval(kLinkInterval)); due && *due <= now) {
    batches.push_back(
        {Activity::OtherSite, link_.next(report(now), role_ == SiteRole::Unconfirmed, now)});
  }
  return batches;
}

std::vector<Effect> Keeper::observe(Tick now) {
  step_ = Step::Observe;
  observation_due_ = now + interval(kSiteObservationInterval);
  asked_reports_.clear();
  if (local_.is_writer || is_follower()) {
    for (const protocol::PairedSite& other : site().paired) asked_reports_.push_back(other.number);
  }
  return observation_queries(asked_reports_);
}

std::vector<Effect> Keeper::ask_for_marks(Tick now) {
  marks_asked_at_ = now;
  std::vector<Effect> probes;
  for (const protocol::Peer& peer : spec_->peers) {
    if (peer.node == spec_->node || peer.arbitrator) continue;
    RunRemoteSql probe = routing::monitor_session(*spec_, peer);
    probe.statements.push_back(sample_queries().front());
    probe.timeout = kSiteObservationInterval;
    probe.connection_lifetime = routing::kLoginInterval;
    probes.emplace_back(std::move(probe));
  }
  marks_in_flight_ = !probes.empty();
  return probes;
}

void Keeper::on_results(Activity activity, std::span<const EffectResult> results, Tick now) {
  switch (activity) {
    case Activity::OwnMember:
      return on_own_results(results, now);
    case Activity::OtherMembers:
      marks_in_flight_ = false;
      marks_.clear();
      for (const EffectResult& result : results) {
        const auto other = read_remote_sample(result);
        if (other && seen_ && other->history == seen_->member.history)
          marks_.push_back(other->gate.mark);
      }
      return;
    case Activity::OtherSite: {
      const bool chooses_source = spec_ && seen_ && follows();
      const SourceNeeds wanted = chooses_source ? needs() : SourceNeeds{};
      link_.on_results(results, chooses_source ? &wanted : nullptr, now);
      // A higher epoch must close the site at once.
      if (spec_ && seen_ && role_of(site(), knowledge(now)) != role_) probe_now();
      return;
    }
  }
}

void Keeper::on_own_results(std::span<const EffectResult> results, Tick now) {
  const Step step = std::exchange(step_, Step::None);
  if (!is_active()) return;
  if (step == Step::Observe) return on_observation(results, now);

  const EffectResult& result = results.front();
  if (step == Step::Disconnect) {
    if (result) disconnect_due_.reset();
    return;
  }
  if (step == Step::Check) {
    needs_repair_ = !result && result.error().reason == Reason::SqlTableMissing;
    is_finished_ = result && !spec_->is_paired() && !disconnect_due_;
    if (needs_repair_) probe_now();
    return;
  }
  const std::string before =
      std::exchange(error_, result ? "" : truncated(result.error().message, kMaxReportTextBytes));
  if (!result && error_ != before) log::warn("site_change_failed", {{"error", error_}});
  if (result && step == Step::Confirm) confirmed_at_ = now;
  if (!result || step == Step::Heartbeat) return;
  // A statement can succeed and change nothing, so even the next step must wait a little.
  observation_due_ = std::min(observation_due_, now + kHurriedInterval / 2);
  follower_.probe_now();
}

Knowledge Keeper::knowledge(Tick now) const {
  const MemberSample& member = seen_->member;
  Knowledge known{.record = member.record,
                  .mark = member.gate.mark,
                  .history = member.history,
                  .logged = member.logged,
                  .members = static_cast<std::size_t>(
                      std::ranges::count(spec_->peers, false, &protocol::Peer::arbitrator)),
                  .final_position = final_position(follower_.observation()),
                  .spec_is_current = local_.spec_is_current,
                  .switching_for = role_ == SiteRole::Switching ? now - role_since_ : Duration{0}};
  if (now - marks_asked_at_ <= kMaxEvidenceAge) known.other_marks = marks_;
  if (confirmed_at_ && now - *confirmed_at_ <= kMaxEvidenceAge)
    known.confirmed_epoch = confirmed_epoch_;
  if (const protocol::PairedSite* partner = site().partner()) {
    if (const auto row = seen_->reports.find(partner->number); row != seen_->reports.end())
      known.partner_report = row->second;
    if (const Answer* answer = link_.recent_answer(now)) {
      known.partner_record = answer->sample.record;
      known.partner_is_promoting = answer->sample.gate.mark.closed_for != 0;
    }
  }
  return known;
}

void Keeper::on_observation(std::span<const EffectResult> results, Tick now) {
  auto seen = read_observation(asked_reports_, results);
  if (!seen || !seen->member.record_is_known) return;
  const Phase earlier_phase = phase_of(seen_);
  seen_ = *std::move(seen);
  seen_at_ = now;
  const SiteRole role = role_of(site(), knowledge(now));
  if (role != role_ || phase_of(seen_) != earlier_phase) hurry_until_ = now + kMaxHurry;
  if (std::exchange(role_, role) != role) {
    role_since_ = now;
    log::info("site_role", {{"role", protocol::to_string(role)}});
  }
  observation_due_ = std::min(observation_due_, now + interval(kSiteObservationInterval));
  plan_change(now);
}

void Keeper::plan(Step step, RunSql sql) {
  planned_.emplace(step, std::move(sql));
}

void Keeper::plan_change(Tick now) {
  const Knowledge known = knowledge(now);
  const std::optional<SiteMark> wanted =
      spec_->is_paired() ? wanted_mark(site(), known) : SiteMark{GateState::Unmarked};
  auto move = wanted ? move_gate(seen_->member.gate, *wanted) : std::nullopt;
  if (!move && disconnect_due_ && *disconnect_due_ <= now) {
    disconnect_due_ = now + kDisconnectInterval;
    return plan(Step::Disconnect, disconnect_sites(site().unpaired));
  }
  // The gate comes first. But if it is stuck, the other members still need the writer's record.
  const bool was_stuck = std::exchange(has_tried_gate_, move.has_value());
  if (local_.is_writer && (!move || was_stuck)) plan_writer_change(known, now);
  if (planned_) {
    has_tried_gate_ = false;
  } else if (move) {
    log::info("moving_gate", {{"from", to_init_slave(known.mark)}, {"to", to_init_slave(*wanted)}});
    plan(Step::Change, *std::move(move));
  } else {
    error_.clear();
    is_finished_ = !spec_->is_paired() && !local_.is_writer && !disconnect_due_;
  }
}

void Keeper::plan_writer_change(const Knowledge& known, Tick now) {
  const bool is_ours = newest_leadership(site(), known).primary == site().number;
  const bool maintains = is_ours && role_ != SiteRole::Promoting && role_ != SiteRole::Switching;
  if (maintains && std::exchange(needs_repair_, false)) {
    check_due_ = now + kSiteObservationInterval;
    return plan(Step::Change, repair_pairings(site()));
  }
  if (maintains && check_due_ <= now) {
    check_due_ = now + kPairingCheckInterval;
    return plan(Step::Check, check_pairings(site()));
  }
  if (!spec_->is_paired()) return;

  if (const auto decision = next_record(site(), known)) {
    confirmed_epoch_ = decision->record.leadership.epoch;
    confirmed_at_.reset();
    const Step step = decision->confirms ? Step::Confirm : Step::Change;
    if (role_ != SiteRole::Promoting) return plan(step, store_record(decision->record));
    const auto& row = follower_.observation()->row;
    return plan(
        step, store_promotion(decision->record, row ? std::optional(row->version) : std::nullopt));
  }
  if (auto sql = prepare_following(now)) return plan(Step::Change, *std::move(sql));
  if (role_ == SiteRole::Primary && heartbeat_due_ <= now) {
    heartbeat_due_ = now + kSiteHeartbeatInterval;
    plan(Step::Heartbeat, store_record(*known.record));
  }
}

std::optional<protocol::SiteStatus> Keeper::status(Tick now) const {
  if (!spec_ || !is_current(now)) return std::nullopt;
  const Record record = seen_->member.record.value_or(Record{});
  // Until read_only is set, a session can undo tx_read_only.
  const Gate& gate = seen_->member.gate;
  protocol::SiteStatus status{.role = role_,
                              .writable = gate.is_open() || !gate.read_only,
                              .leadership = record.leadership,
                              .highest_number = record.highest_number,
                              .last_request = record.request,
                              .inherited = record.inherited.text(),
                              .inherited_at = record.inherited_at,
                              .data_as_of = record.heartbeat,
                              .error = describe_problem(now)};
  // Until the record says so, it has what this site once inherited itself.
  if (role_ == SiteRole::Superseded && record.phase != Phase::Superseded) status.inherited.clear();
  if (follows()) {
    status.progress = progress(now);
    const auto& following = follower_.observation();
    if (following && following->row && following->row->holder != live_import::Holder::Absent)
      status.follower = following->row->node;
    if (const Answer* answer = link_.recent_answer(now)) {
      status.source_series = answer->sample.series;
      status.source_timeline = uuid_of(answer->sample.history);
    }
  }
  const bool is_primary = record.leadership.primary == site().number && !follows();
  for (const auto& [number, row] : seen_->reports) {
    if (is_primary || !spec_->is_paired() || number != site().source()->number)
      status.replicas.push_back({number, row.age, row.progress, row.series});
  }
  return status;
}

}  // namespace skep::agent::site
