#include "agent/routing/observer.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "agent/routing/odd_catalogs.h"
#include "common/log.h"
#include "common/strings.h"

namespace skep::agent::routing {
namespace {

constexpr Duration kProbeInterval{2'000};
constexpr Duration kMinProbeInterval{25};
constexpr Duration kConfirmationInterval{500};
/// A node without a working member is not notified of views, so it polls while the writer fails.
constexpr Duration kFailoverInterval{100};
constexpr Duration kMaxFailoverTime{8'000};
constexpr Duration kHandoverInterval{200};
constexpr std::size_t kTimedProbes = 9;
constexpr Duration kSlowResponse{100};

void add_time(std::vector<Duration>& times, Duration latest) {
  if (times.size() == kTimedProbes) times.erase(times.begin());
  times.push_back(latest);
}

Duration median_time(std::vector<Duration> times) {
  if (times.size() < kTimedProbes) return Duration{0};
  std::ranges::sort(times);
  return times[times.size() / 2];
}

bool is_data_member(const protocol::Peer& peer) {
  return !peer.arbitrator && !peer.private_address.empty();
}

bool is_outside(const Sample* view, const protocol::Peer& peer) {
  return view != nullptr && !contains(view->view_hosts, peer.private_address);
}

/// Overrules the verdict on `member` if a majority of the nodes cannot reach it.
void count_votes(const protocol::NodeSpec& spec, const Tables& tables, Member& member) {
  std::size_t nodes = 0;
  std::vector<std::string> against;
  for (const protocol::Peer& peer : spec.peers) {
    if (peer.excluded) continue;
    ++nodes;
    const auto row = tables.unreachable.find(peer.node);
    if (row != tables.unreachable.end() && contains(row->second, member.peer.node.value))
      against.push_back(peer.node.value);
  }
  if (2 * against.size() <= nodes || member.usability == Usability::Down) return;
  if (member.usability != Usability::Unreachable)
    member.evidence = join(against, ", ") + " cannot connect";
  member.usability = Usability::Unreachable;
  member.certain = true;
  member.unreachable_only_here = false;
}

/// A node that has no member of its own in the Primary component and reaches no other is cut off.
/// Otherwise, probes that all fail may only mean that the members are overloaded.
void detect_isolation(const protocol::NodeSpec& spec, Snapshot& snapshot) {
  const Member* own = snapshot.find(spec.node);
  if (snapshot.sees_primary || (own != nullptr && own->usability != Usability::Down)) return;
  for (Member& member : snapshot.members) {
    if (!std::exchange(member.unreachable_only_here, false)) continue;
    member.usability = Usability::Down;
  }
}

}  // namespace

void Observer::set_members(const protocol::NodeSpec& spec) {
  std::map<NodeId, Target> before = std::exchange(targets_, {});
  for (const protocol::Peer& peer : spec.peers) {
    if (!is_data_member(peer)) continue;
    targets_.insert(before.extract(peer.node));
    targets_[peer.node].peer = peer;
  }
}

void Observer::expect_change(Tick now) {
  change_expected_at_ = now;
  for (auto& [node, target] : targets_) {
    if (target.due) target.due = std::min(*target.due, target.started_at + kMinProbeInterval);
  }
}

void Observer::hurry(Tick now) {
  if (std::exchange(hurry_until_, now + 2 * kHandoverInterval) <= now) expect_change(now);
}

std::vector<protocol::Peer> Observer::start_probes(Tick now) {
  std::vector<protocol::Peer> started;
  for (auto& [node, target] : targets_) {
    if (!target.due || *target.due > now) continue;
    target.due.reset();
    target.started_at = now;
    started.push_back(target.peer);
  }
  return started;
}

void Observer::on_result(const NodeId& node, const EffectResult& result,
                         const protocol::NodeSpec& spec, const LocalMember& local, Tick now) {
  const auto found = targets_.find(node);
  if (found == targets_.end()) return;
  Target& target = found->second;
  const Usability before = target.tracker.verdict().usability;
  const Sample* view = newest_sample(false);
  const Expectation expected{
      .state_uuid = spec.galera.state_uuid,
      .high_water_mark = std::max(spec.galera.highest_seqno, local.highest_seqno),
      .newest_seqno = view != nullptr ? view->last_committed : -1,
      .absent = is_outside(view, target.peer) || (node == spec.node && local.stopped)};
  target.tracker.add(read_sample(result), expected, now);
  target.answered = result.has_value();
  ++target.probes;
  add_time(target.response_times, now - target.started_at);
  const auto* rows = result ? std::get_if<RemoteRows>(&*result) : nullptr;
  add_time(target.round_trips, rows != nullptr ? rows->round_trip : Duration{0});
  // The first round also waits for the verdict on a member that answers but seems to be down.
  const bool undecided = result && before == Usability::Unknown && target.tracker.is_changing() &&
                         !target.tracker.sample();
  if (!undecided) target.observed_at = target.started_at;
  first_round_done_ = first_round_done_ || std::ranges::all_of(targets_, [](const auto& entry) {
                        return entry.second.observed_at.has_value();
                      });

  const Finding& verdict = target.tracker.verdict();
  if (verdict.usability != before) {
    log::info("member_verdict_changed", {{"member", node.value},
                                         {"verdict", protocol::to_string(verdict.usability)},
                                         {"evidence", verdict.evidence}});
  }
  if (node == record_.writer && result && verdict.usability != Usability::Down) {
    writer_failing_since_.reset();
  } else if (node == record_.writer && !writer_failing_since_) {
    writer_failing_since_ = now;
    expect_change(now);
  }
  if (const auto& sample = target.tracker.sample(); sample && result) {
    target.accepts_our_proxy = sample->accepts_our_proxy;
    if (sample->tables) follow_record(sample->tables->record, now);
  }
  if (const Sample* newest = newest_sample(true); newest != nullptr && newest->tables->catalogs)
    odd_catalogs_ = find_odd_catalogs(spec.peers, *newest->tables->catalogs, odd_catalogs_);
  target.due = now + interval(target, local, now);
}

void Observer::follow_record(const WriterRecord& record, Tick now) {
  // A recovery can take the seqno back, and the table would then refuse the remembered version.
  const Sample* newest = newest_sample(false);
  const bool too_high =
      newest != nullptr && record_.version > max_writer_version(newest->last_committed);
  if (record == record_ || (record.version < record_.version && !too_high)) return;
  record_ = record;
  record_since_ = now;
  writer_failing_since_.reset();
  log::info("writer_changed", {{"writer", record_.writer.value}, {"version", record_.version}});
}

Duration Observer::interval(const Target& target, const LocalMember& local, Tick now) const {
  Duration longest = target.tracker.is_changing() ? kConfirmationInterval : kProbeInterval;
  const bool failing_over =
      writer_failing_since_ && now - *writer_failing_since_ < kMaxFailoverTime;
  if (failing_over && !local.synced && target.tracker.sample() && !target.tracker.is_changing())
    longest = kFailoverInterval;
  // At a fixed interval, probes would fall into step with a member that pauses periodically.
  if (longest == kProbeInterval && target.answered &&
      std::ranges::max(target.response_times) >= kSlowResponse)
    longest -= Duration(target.probes * 618U % 1'000U);
  if (now < hurry_until_) longest = std::min(longest, kHandoverInterval);
  return std::clamp(now - change_expected_at_, kMinProbeInterval, longest);
}

std::optional<Tick> Observer::due() const {
  std::optional<Tick> earliest;
  for (const auto& [node, target] : targets_) {
    if (target.due && (!earliest || *target.due < *earliest)) earliest = target.due;
  }
  return earliest;
}

const Sample* Observer::newest_sample(bool with_tables) const {
  const auto key = [](const Target& target) {
    const Sample& sample = *target.tracker.sample();
    return std::tuple(sample.view, sample.last_committed, target.observed_at);
  };
  const Target* newest = nullptr;
  for (const auto& [node, target] : targets_) {
    const auto& sample = target.tracker.sample();
    if (!sample || sample->view_hosts.empty() || (with_tables && !sample->tables)) continue;
    if (newest == nullptr || key(target) > key(*newest)) newest = &target;
  }
  return newest != nullptr ? &*newest->tracker.sample() : nullptr;
}

Member Observer::assess(const Target& target) const {
  const MemberTracker& tracker = target.tracker;
  const Usability usability = tracker.verdict().usability;
  const bool steady =
      !tracker.is_changing() && (!tracker.access_error() || usability == Usability::RejectsQueries);
  const bool unreachable = usability == Usability::Unreachable;
  Member member{.peer = target.peer,
                .usability = usability,
                .evidence = tracker.verdict().evidence,
                .certain = steady && !unreachable && !tracker.verdict().catching_up &&
                           target.observed_at >= record_since_,
                .responds = steady && tracker.sample(),
                .unreachable_only_here = unreachable,
                .accepts_our_proxy = target.accepts_our_proxy,
                .access_error = tracker.access_error(),
                .response_time = median_time(target.response_times),
                .round_trip = median_time(target.round_trips)};
  if (target.answered && tracker.sample() && target.observed_at >= record_since_)
    member.runs_events = tracker.sample()->runs_events;
  return member;
}

std::optional<Snapshot> Observer::snapshot(const protocol::NodeSpec& spec, Tick now) const {
  if (!first_round_done_) return std::nullopt;
  const Sample* view = newest_sample(false);
  Snapshot result{
      .sees_primary = view != nullptr, .record = record_, .record_age = now - record_since_};
  if (const Sample* newest = newest_sample(true)) result.tables = *newest->tables;
  std::size_t in_view = 0;
  for (const protocol::Peer& peer : spec.peers) {
    if (!is_data_member(peer)) continue;
    if (is_outside(view, peer)) {
      result.members.push_back({.peer = peer, .usability = Usability::Down, .certain = true});
      continue;
    }
    ++in_view;
    Member& member = result.members.emplace_back(assess(targets_.at(peer.node)));
    if (member.usability == Usability::Unreachable) result.unreachable.push_back(peer.node.value);
    member.differs = odd_catalogs_.contains(peer.node) ||
                     std::ranges::count(spec.endpoint.differing, peer.node) > 0;
    if (result.tables) count_votes(spec, *result.tables, member);
    if (const auto& sample = targets_.at(peer.node).tracker.sample(); sample && sample->tables) {
      const std::uint64_t revision = sample->tables->account.revision;
      result.account_revision = std::min(revision, result.account_revision.value_or(revision));
      const WriterRecord& record = sample->tables->record;
      if (record.version == record_.version && record != record_) result.record_disputed = true;
    }
  }
  result.spec_outdated = view != nullptr && in_view < view->view_hosts.size();
  detect_isolation(spec, result);
  return result;
}

}  // namespace skep::agent::routing
