// What does this node know about the members, and how sure is it?
//
// The observer probes each data member over SQL. A probe returns a *sample*: the member's status,
// its *view* (Galera's list of the members in its component) and the routing tables. A
// MemberTracker turns the samples of one member into this node's *verdict* on it. Two things
// overrule that verdict: the newest Primary view, and the *votes* of a majority of the nodes that
// cannot reach the member.
//
// Two invariants keep the nodes from fighting over the writer:
// - The writer record that a node follows does not go back to an older version, whichever member
//   it is read from. follow_record() has the one exception.
// - A node's own network trouble is never `certain`, and only a certain verdict moves the writer.

#include "agent/routing/observer.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "agent/routing/odd_catalogs.h"
#include "agent/routing/writer_choice.h"
#include "common/log.h"
#include "common/strings.h"

namespace skep::agent::routing {
namespace {

constexpr Duration kProbeInterval{2'000};
/// After expect_change(), the interval starts at this and doubles with each probe.
constexpr Duration kMinProbeInterval{25};
/// While the latest probe contradicts the verdict.
constexpr Duration kConfirmationInterval{500};
/// A node without a working member is not notified of views, so it polls while the writer fails.
constexpr Duration kFailoverInterval{100};
constexpr Duration kMaxFailoverTime{8'000};
constexpr Duration kHandoverInterval{200};
constexpr std::size_t kTimedProbes = 9;
constexpr Duration kSlowResponse{100};
/// Even a saturated member answers sooner.
constexpr Duration kLapsedResponse{2'000};

void add_time(std::vector<Duration>& times, Duration latest) {
  if (times.size() == kTimedProbes) times.erase(times.begin());
  times.push_back(latest);
}

Duration median_time(std::vector<Duration> times) {
  if (times.size() < kTimedProbes) return Duration{0};
  std::ranges::sort(times);
  return times[times.size() / 2];
}

std::int64_t count_cached_write_sets(const Sample& sample) {
  const bool is_empty = sample.oldest_cached < 1 || sample.oldest_cached > sample.last_committed;
  return is_empty ? 0 : sample.last_committed - sample.oldest_cached + 1;
}

bool is_data_member(const protocol::Peer& peer) {
  return !peer.arbitrator && !peer.private_address.empty();
}

/// Overrules the verdict on `member` if a majority of the nodes cannot reach it.
///
/// One node cannot tell a member's fault from its own, so it must not move everybody's writer. The
/// majority is one of the nodes in the spec, not of those that have voted. It binds a node that
/// does reach the member too, which could otherwise propose that member as the writer.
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
  const bool is_majority = 2 * against.size() > nodes;
  // Down is the stronger verdict: it closes the routes even to the last member.
  if (!is_majority || member.usability == Usability::Down) return;
  if (member.usability != Usability::Unreachable)
    member.evidence = join(against, ", ") + " cannot connect";
  member.usability = Usability::Unreachable;
  member.certain = true;
  member.unreachable_only_here = false;
}

/// Takes the clients off the members that have a corrupt table, if they have somewhere else to go.
/// Most statements still work on such a member, which is better than none.
void avoid_corrupt_members(const protocol::NodeSpec& spec, Snapshot& snapshot) {
  const auto is_corrupt = [&spec](const Member& member) {
    return std::ranges::count(spec.endpoint.corrupt, member.peer.node) > 0;
  };
  const auto gets_clients = [](const Member& member) {
    return member.usability == Usability::Usable || member.usability == Usability::Desynced ||
           member.usability == Usability::ReadOnly;
  };
  // A donor counts, because the corrupt member's own repair makes one.
  const bool has_sound_member = std::ranges::any_of(snapshot.members, [&](const Member& member) {
    return gets_clients(member) && member.usability != Usability::ReadOnly && !is_corrupt(member) &&
           !member.peer.drained;
  });
  for (Member& member : snapshot.members) {
    if (!has_sound_member || !is_corrupt(member) || !gets_clients(member)) continue;
    member.usability = Usability::Corrupt;
    member.evidence = "it has a corrupt table";
  }
}

/// Makes a node that is cut off refuse its clients, so that they try another node. It cannot read
/// a new view or the votes, so it would otherwise keep its routes for the whole partition.
///
/// Probes that all fail may only mean that the members are overloaded, and closing every route
/// would turn that into an outage. So the node's own member, if it has one, must be down as well.
void detect_isolation(const protocol::NodeSpec& spec, Snapshot& snapshot) {
  const Member* own = snapshot.find(spec.node);
  const bool own_may_be_up = own != nullptr && own->usability != Usability::Down;
  if (snapshot.sees_primary || own_may_be_up) return;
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

void Observer::probe_now() {
  for (auto& [node, target] : targets_) {
    if (target.due) target.due = std::min(*target.due, target.started_at + kMinProbeInterval);
  }
}

void Observer::expect_change(Tick now) {
  change_expected_at_ = now;
  probe_now();
}

void Observer::hurry(Tick now) {
  const bool was_hurrying = now < hurry_until_;
  hurry_until_ = now + 2 * kHandoverInterval;
  if (!was_hurrying) expect_change(now);
}

void Observer::watch_writer() {
  const auto writer = targets_.find(record_.writer);
  if (writer == targets_.end() || !writer->second.due) return;
  Target& target = writer->second;
  target.due = std::min(*target.due, target.started_at + kMinProbeInterval);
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

  // The first round also waits for the verdict on a member that answers but seems to be down. It
  // may only be just behind the high-water mark, which is no reason to disturb its clients.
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
  const bool has_lapsed =
      verdict.usability == Usability::Down || now - target.started_at >= kLapsedResponse;
  target.was_usable = target.was_usable || verdict.usability == Usability::Usable;
  if (has_lapsed && target.was_usable && !target.peer.drained) {
    target.lapses.add(target.started_at, now);
  } else {
    target.lapses.end();
  }
  if (node == record_.writer)
    track_writer(result.has_value() && verdict.usability != Usability::Down, now);
  // After a failed probe, the sample is an old one.
  if (const auto& sample = target.tracker.sample(); sample && result) {
    target.accepts_our_proxy = sample->accepts_our_proxy;
    if (sample->tables) follow_record(sample->tables->record, now);
  }
  if (const Sample* newest = newest_sample(true); newest != nullptr && newest->tables->catalogs)
    odd_catalogs_ = find_odd_catalogs(spec.peers, *newest->tables->catalogs, odd_catalogs_);
  target.due = now + interval(target, local, now);
}

/// A writer that starts to fail is the first sign of a failover, so all members are probed at once.
void Observer::track_writer(bool is_up, Tick now) {
  if (is_up) {
    writer_failing_since_.reset();
  } else if (!writer_failing_since_) {
    writer_failing_since_ = now;
    expect_change(now);
  }
}

/// Adopts `record` unless it is older than the one that this node follows. A member that lags has
/// an older one, and so has a table that was loaded from a dump. Following that would send the
/// clients back to a former writer.
void Observer::follow_record(const WriterRecord& record, Tick now) {
  // The exception: a recovery can take the seqno back, and with it the highest valid version. The
  // remembered version and its successors would then be invalid, so the writer could not move.
  const Sample* newest = newest_sample(false);
  const bool own_is_invalid =
      newest != nullptr && record_.version > max_writer_version(newest->last_committed);
  const bool is_outdated_record = record.version < record_.version && !own_is_invalid;
  if (record == record_ || is_outdated_record) return;
  record_ = record;
  record_since_ = now;
  writer_failing_since_.reset();
  log::info("writer_changed", {{"writer", record_.writer.value}, {"version", record_.version}});
}

Duration Observer::interval(const Target& target, const LocalMember& local, Tick now) const {
  Duration longest = target.tracker.is_changing() ? kConfirmationInterval : kProbeInterval;
  const bool failing_over =
      writer_failing_since_ && now - *writer_failing_since_ < kMaxFailoverTime;
  const bool may_show_successor = target.tracker.sample() && !target.tracker.is_changing();
  if (failing_over && !local.synced && may_show_successor) longest = kFailoverInterval;
  // At a fixed interval, probes would fall into step with a member that pauses periodically. Steps
  // of 0.618 s, the golden ratio, spread them over a second without a random source.
  const bool has_been_slow =
      target.answered && std::ranges::max(target.response_times) >= kSlowResponse;
  if (longest == kProbeInterval && has_been_slow)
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

bool Observer::is_steady(const NodeId& node) const {
  const Target& target = targets_.at(node);
  return target.answered && target.tracker.verdict().usability == Usability::Usable &&
         !target.tracker.is_changing();
}

/// A member that lags, or has not noticed a partition yet, still reports an old view as Primary.
/// So the order is that of Galera's view numbers and seqnos. The probe's time only breaks ties.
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

/// `view` is the newest sample from the Primary component. A member that is not in that view cannot
/// commit. Without such a sample, no member is known to be outside.
///
/// One list of hosts is no proof. If a member joins while another is taking an SST, the latter gets
/// the new view's number with its data, but keeps its old list until the next view.
bool Observer::is_outside(const Sample* view, const protocol::Peer& peer) const {
  return view != nullptr && std::ranges::none_of(targets_, [&](const auto& entry) {
           const auto& sample = entry.second.tracker.sample();
           return sample && sample->view == view->view &&
                  contains(sample->view_hosts, peer.private_address);
         });
}

Member Observer::assess(const Target& target) const {
  const MemberTracker& tracker = target.tracker;
  const Usability usability = tracker.verdict().usability;
  // A probe without access does not confirm the verdict, unless that is the verdict's own cause.
  const bool is_confirmed = !tracker.access_error() || usability == Usability::RejectsQueries;
  const bool steady = !tracker.is_changing() && is_confirmed;
  // The fault may be this node's. Only count_votes() can make this verdict certain.
  const bool unreachable = usability == Usability::Unreachable;
  // Another node may have chosen this member just after it recovered. A probe that started before
  // this node saw that record may show the old fault, and must not undo the choice.
  const bool is_newer_than_record = target.observed_at >= record_since_;
  Member member{
      .peer = target.peer,
      .usability = usability,
      .evidence = tracker.verdict().evidence,
      .certain = steady && !unreachable && !tracker.verdict().catching_up && is_newer_than_record,
      .responds = steady && tracker.sample(),
      .unreachable_only_here = unreachable,
      .accepts_our_proxy = target.accepts_our_proxy,
      .access_error = tracker.access_error(),
      .response_time = median_time(target.response_times),
      .round_trip = median_time(target.round_trips)};
  // An older "off" proves nothing: the previous writer may have started its scheduler since.
  const bool is_current = target.answered && tracker.sample() && is_newer_than_record;
  if (is_current) member.runs_events = tracker.sample()->runs_events;
  if (target.answered && tracker.sample()) member.clock = tracker.sample()->clock;
  if (tracker.sample()) {
    member.role = tracker.sample()->role;
    member.role_is_current = is_current;
    member.sync_wait = tracker.sample()->sync_wait;
    member.proxies = tracker.sample()->proxies;
    member.cached_write_sets = count_cached_write_sets(*tracker.sample());
  }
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
    // Galera's quorum has decided this, so it needs neither a confirmation nor a vote. That is why
    // a failover follows a view change at once.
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
      // A rotation may go on only once every member accepts the new password, hence the lowest.
      const std::uint64_t revision = sample->tables->account.revision;
      result.account_revision = std::min(revision, result.account_revision.value_or(revision));
      // Members have different records of one version only if the table has been tampered with.
      // The nodes would alternate between the two. TableUpdater::next_record() settles that.
      const WriterRecord& record = sample->tables->record;
      if (record.version == record_.version && record != record_) result.record_disputed = true;
    }
  }
  result.spec_outdated = view != nullptr && in_view < view->view_hosts.size();
  avoid_corrupt_members(spec, result);
  detect_isolation(spec, result);
  mark_wrong_clocks(result);
  mark_short_binlogs(spec, result);
  return result;
}

void Observer::add_lapses(std::vector<protocol::PeerHistory>& peers, Tick now) const {
  for (const auto& [node, target] : targets_) {
    protocol::Episodes lapses = target.lapses.report(now);
    if (lapses.empty()) continue;
    auto peer = std::ranges::find(peers, node, &protocol::PeerHistory::node);
    if (peer == peers.end()) peer = peers.insert(peer, {node});
    peer->lapses = std::move(lapses);
  }
}

bool Observer::is_furthest_behind(const protocol::NodeSpec& spec) const {
  const Sample* view = newest_sample(false);
  const Sample* last = nullptr;
  NodeId last_node;
  for (const auto& [node, target] : targets_) {
    const auto& sample = target.tracker.sample();
    if (!sample || sample->state != "Synced" || is_outside(view, target.peer)) continue;
    if (last != nullptr && last->last_committed <= sample->last_committed) continue;
    last = &*sample;
    last_node = node;
  }
  if (last == nullptr || last_node != spec.node) return false;
  return std::ranges::any_of(targets_, [&](const auto& entry) {
    const auto& sample = entry.second.tracker.sample();
    return sample && sample->last_committed > last->last_committed;
  });
}

}  // namespace skep::agent::routing
