// Schedules the probes of all members and combines their results into a Snapshot.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "agent/routing/snapshot.h"
#include "agent/workload/episodes.h"

namespace skep::agent::routing {

class Observer {
 public:
  /// Adds and removes members to match `spec`, which the other calls must then be given.
  void set_members(const protocol::NodeSpec& spec);

  /// Probes all members at once.
  void probe_now();
  /// Probes all members at once, and then at intervals that grow back to the usual one.
  void expect_change(Tick now);
  /// Probes several times a second, for as long as this keeps being called.
  void hurry(Tick now);
  /// Probes the recorded writer as often as possible, for as long as this keeps being called.
  void watch_writer();

  /// Returns the members whose probes are due and not in flight. Call on_result() once for each.
  std::vector<protocol::Peer> start_probes(Tick now);
  void on_result(const NodeId& node, const EffectResult& result, const protocol::NodeSpec& spec,
                 const LocalMember& local, Tick now);
  std::optional<Tick> due() const;
  /// Returns whether the member is usable, and its latest probe has confirmed that.
  bool is_steady(const NodeId& node) const;

  /// Returns nullopt until the first round of probes has ended. A restarted agent could otherwise
  /// act on an old record from a lagging member.
  std::optional<Snapshot> snapshot(const protocol::NodeSpec& spec, Tick now) const;

  /// Sets PeerHistory::lapses, and adds the members that `peers` lacks.
  void add_lapses(std::vector<protocol::PeerHistory>& peers, Tick now) const;
  /// Returns whether no Synced member has committed less than this node's, and some member has
  /// committed more. Of several at the same seqno, this is true only for the first by name.
  bool is_furthest_behind(const protocol::NodeSpec& spec) const;

 private:
  struct Target {
    protocol::Peer peer;
    MemberTracker tracker;
    std::optional<Tick> due = Tick{};  // Unset while a probe is in flight.
    Tick started_at{};
    std::optional<Tick> observed_at;  // When the latest finished probe started.
    bool answered = false;            // That probe has logged in.
    bool accepts_our_proxy = true;
    std::vector<Duration> response_times;  // Of the latest probes, oldest first.
    std::vector<Duration> round_trips;     // Of the same probes.
    std::uint32_t probes = 0;
    bool was_usable = false;  // At any time. A member's first start is no lapse.
    workload::EpisodeLog lapses;
  };

  /// Returns the sample with the newest view and, within it, the highest seqno, or null.
  const Sample* newest_sample(bool with_tables) const;
  bool is_outside(const Sample* view, const protocol::Peer& peer) const;
  void track_writer(bool is_up, Tick now);
  void follow_record(const WriterRecord& record, Tick now);
  Duration interval(const Target& target, const LocalMember& local, Tick now) const;
  Member assess(const Target& target) const;

  std::map<NodeId, Target> targets_;
  bool first_round_done_ = false;
  WriterRecord record_;
  Tick record_since_{};
  std::set<NodeId> odd_catalogs_;  // See find_odd_catalogs().
  Tick change_expected_at_{};
  Tick hurry_until_{};
  std::optional<Tick> writer_failing_since_;
};

}  // namespace skep::agent::routing
