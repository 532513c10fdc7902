// Does one agent's part for a paired cluster: it observes its member, applies rules.h, and directs
// the follower. Pure. See README.md.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "agent/live_import/follower.h"
#include "agent/site/link.h"
#include "agent/site/rules.h"

namespace skep::agent::site {

/// The keeper's three activities. Each has at most one batch of effects in flight.
enum class Activity : std::uint8_t {
  OwnMember,
  OtherMembers,  // Reads their marks.
  OtherSite,
};

struct Batch {
  Activity activity = Activity::OwnMember;
  std::vector<Effect> effects;  // To be run in order.
};

/// What the rest of the agent knows.
struct LocalNode {
  bool member_running = false;
  bool is_writer = false;
  bool spec_is_current = false;  // The coordinator that sent the spec is connected.
};

class Keeper {
 public:
  explicit Keeper(live_import::Follower& follower) : follower_(follower) {}

  void set_spec(const protocol::NodeSpec& spec);
  /// Galera has installed a view.
  void probe_now() { observation_due_ = Tick{}; }

  /// Returns the batches to start now, concurrently. Call on_results() exactly once for each.
  std::vector<Batch> advance(const LocalNode& local, Tick now);
  void on_results(Activity activity, std::span<const EffectResult> results, Tick now);
  /// Returns when to call advance(), apart from after each of the other calls.
  std::optional<Tick> due() const;

  /// Returns whether the cluster is paired, and the member is not known to be open.
  bool is_closed() const;
  /// Returns nullopt unless the cluster is or was paired, and the member was recently in the
  /// Primary Component. It has no sequences.
  std::optional<protocol::SiteStatus> status(Tick now) const;

 private:
  enum class Step : std::uint8_t { None, Observe, Change, Confirm, Heartbeat, Check, Disconnect };

  const protocol::SiteSpec& site() const { return *spec_->site; }
  void forget_member();
  bool is_current(Tick now) const;
  bool is_active() const;
  bool is_follower() const;
  bool follows() const;
  Duration interval(Duration usual) const;
  Knowledge knowledge(Tick now) const;

  // keeper.cc: the node's own member, and the marks of the others.
  std::optional<Tick> marks_due() const;
  std::vector<Effect> observe(Tick now);
  std::vector<Effect> ask_for_marks(Tick now);
  void on_observation(std::span<const EffectResult> results, Tick now);
  void on_own_results(std::span<const EffectResult> results, Tick now);
  void plan_change(Tick now);
  void plan_writer_change(const Knowledge& known, Tick now);
  void plan(Step step, RunSql sql);

  // keeper_link.cc: the other site, and the follower.
  std::vector<std::string> addresses_of(const protocol::PairedSite& other) const;
  SourceNeeds needs() const;
  GtidPosition applied() const;
  void direct_link_and_follower(Tick now);
  std::optional<RunSql> prepare_following(Tick now) const;
  std::optional<Report> report(Tick now) const;
  protocol::FollowState follow_state(Tick now) const;
  protocol::ReplicaProgress progress(Tick now) const;
  std::string describe_problem(Tick now) const;

  live_import::Follower& follower_;
  std::optional<protocol::NodeSpec> spec_;  // Unset unless the cluster is or was paired.
  LocalNode local_;
  Link link_;

  Step step_ = Step::None;  // What is in flight for Activity::OwnMember.
  std::optional<std::pair<Step, RunSql>> planned_;
  std::vector<SiteNumber> asked_reports_;
  Tick observation_due_{};
  std::optional<Observation> seen_;
  Tick seen_at_{};
  protocol::SiteRole role_ = protocol::SiteRole::Unknown;
  Tick role_since_{};
  Tick hurry_until_{};
  bool has_tried_gate_ = false;  // That was the last change.
  std::string error_;            // Of the last change, if that has failed.

  Tick heartbeat_due_{};
  Tick check_due_{};
  bool needs_repair_ = false;
  std::optional<Tick> disconnect_due_;  // Set while former sites may have sessions here.
  bool is_finished_ = false;            // The last pairing has ended, and nothing is left to undo.
  std::uint64_t confirmed_epoch_ = 0;
  std::optional<Tick> confirmed_at_;

  bool marks_in_flight_ = false;
  std::vector<SiteMark> marks_;
  Tick marks_asked_at_{};
};

}  // namespace skep::agent::site
