// Climb: which room is looked at next, how far the node has come, and what is said of it.  Pure.
//
// Rooms stand in the catalogue's order.  One that is not proved holds up those
// behind it; those before it are looked at again slowly, or at an event.

#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/reconcile/context.h"
#include "agent/reconcile/registry.h"
#include "agent/reconcile/runner.h"
#include "agent/reconcile/serving.h"
#include "common/backoff.h"
#include "common/random.h"
#include "common/time.h"

namespace skep::agent {

/// Rooms that stand are looked at again so often: for drift that no event tells of.
inline constexpr Duration kResyncInterval{300'000};

class ReconcileLoop {
 public:
  /// `random` outlives it.
  ReconcileLoop(Registry registry, Random& random);

  /// A goal: at the start, or a new one.  Rooms in `touched` are looked at again
  /// at once; nothing: all are.  A pass under way in one of them ends after its effect.
  void set_context(const Context& context, const std::optional<std::set<std::string>>& affected, Tick now);

  /// What the agent keeps has changed under the same goal; rooms see it at their next pass.
  void set_persistent_state(const protocol::PersistentState& state);

  /// The goal's number, under which rooms are reported; 0 until it was said in this life.
  void set_generation(Generation generation) { generation_ = generation; }

  /// Leave for disruptive changes: until when a permit holds, and whether one is wanted at all.
  void set_permit(Tick permit_until, Serving serving, Tick now);
  /// What the engine's room is told of it (EngineSilence).
  void set_docker_hung(bool hung, Tick now);

  /// An event says that this room may have changed.  One that is refused, or has
  /// failed several times, keeps to its own time.
  void trigger(std::string_view reconciler, Tick now);
  /// Everything afresh, refused and failed rooms too.
  void trigger_all(Tick now);

  /// The next effect of a room, or a few looks (Runner::next_few); nothing while some are under way
  /// or nothing is due.  Answered together, one by one.
  std::vector<Effect> next(Tick now);
  void on_results(std::vector<EffectResult> results, Tick now);
  void on_progress(const std::string& line, Tick now);
  /// Whether somebody waits for the end of the pull under way who should not.  Its pass is over
  /// then, whatever comes of it.
  bool abandon_pull_if_blocking(Tick now);

  /// When next() will have something; nothing while an effect is under way.
  std::optional<Tick> due() const;

  /// A report came up since the last call: of a room that turned, or is at work.
  bool has_reports() const { return !reports_.empty(); }
  /// Reports that came up since the last call, oldest first.
  std::vector<protocol::Report> take_reports();
  /// Every room up to the gate, as it stands.
  std::vector<protocol::Report> all_reports(Tick now) const;

  /// The highest stage whose rooms, and all before them, are proved.
  protocol::Stage stage() const;
  /// The node serves, and no room is due or has anything left to do for its goal.
  bool is_converged(Tick now) const;
  /// A room whose containers are made from images and settings is refused, or was tried time and
  /// again, since it last stood.
  bool is_stuck() const;
  /// Words for the service manager: stage, and the first room that is not proved.
  std::string describe() const;
  /// What differs from the goal in rooms that stood, and is left so: for want of a permit, or since
  /// drift is only to be reported.  "resolv: write /etc/resolv.conf".
  std::vector<std::string> drift() const;
  /// Returns the clock offset that the time reconciler last measured, or zero if there is none.
  Duration clock_offset() const;

 private:
  struct Slot {
    std::string name;
    protocol::Stage stage = protocol::Stage::Enrolled;
    protocol::ReconcilerState state = protocol::ReconcilerState::Pending;
    std::string message;
    Reason reason = Reason::None;
    Explanation explanation;
    std::vector<std::string> changes;
    std::uint32_t observations = 0;
    Duration elapsed{0};
    Tick observed_at{};
    Findings findings;
    protocol::JoinTokens secrets;
    bool ready = false;  // at the end of its last whole pass
    bool was_ready = false;   // proved since the goal last changed its part: what differs now is drift
    std::string drift;    // what differs and is left so, in words
    std::optional<Tick> due;  // of its next pass; nothing: a person must act first
    bool triggered = false;   // an event came since its last pass began
    Backoff backoff{};
    Reason wait_reason = Reason::None;       // Of the reconciler's last wait.
    std::vector<std::string> wait_progress;  // Of the same wait.
    Tick waiting_since{};          // When either of these last differed, or a change was last made.
    std::uint32_t timeouts = 0;  // waits, since it last stood
    std::uint32_t unsettled_passes = 0;  // passes in a row that changed something and proved nothing
    bool stuck = false;        // refused, or tried time and again, since it last stood
    std::optional<Tick> reported_at;

    /// Sets the reported reason and texts. The texts are truncated to fit in a report.
    void set_status(Reason new_reason, std::string_view text, Explanation details = {});
  };

  bool is_behind_gate(const Slot& slot) const;
  /// By `first`, the first room that does not stand; null: all before it do.
  bool is_blocked(const Slot& slot, const Slot* blocker) const;
  Slot* find(std::string_view name);
  Slot* active_slot();
  Slot* next_due(Tick now);
  void build_reconcilers(Tick now);
  void start_pass(Slot& slot, Tick now);
  bool withhold_for_permit(Tick now);
  bool withhold_for_pause();
  bool withhold_for_drift();
  void report_change(Tick now);
  void finish_pass(Tick now);
  void record_failure(Slot& slot, const Error& error, Tick now);
  void record_wait(Slot& slot, const Wait& wait, Tick now);
  void queue_report(Slot& slot, Tick now);
  protocol::Report make_report(const Slot& slot, Tick now) const;

  Registry registry_;
  Random& random_;
  Context context_;
  Generation generation_ = 0;
  bool has_context_ = false;
  bool stale_ = false;  // the rooms were made for another context
  Reconcilers reconcilers_;
  std::vector<Slot> slots_;  // one a room, in their order
  std::size_t active_index_ = 0;               // whose pass is under way
  std::optional<Runner> runner_;
  bool in_flight_ = false;
  bool change_reported_ = false;     // the change under way has been reported
  bool abandon_ = false;  // this pass ends with its effect: the goal has changed
  bool withheld_ = false;
  std::string drift_;  // what this pass leaves undone
  Tick pass_started_{};
  Tick permit_until_{};
  Serving serving_ = Serving::Unknown;
  std::vector<protocol::Report> reports_;
};

}  // namespace skep::agent
