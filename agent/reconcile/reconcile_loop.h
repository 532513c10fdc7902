// Schedules reconciler passes, tracks the node's stage and produces reports. Does no I/O.
//
// Reconcilers run in registry order, one at a time. One that is not ready blocks those after it.
// Ready ones run again periodically or when an event triggers them. Reconcilers beyond the spec's
// target stage (the gate) do not run.
//
// A pass is one run of one reconciler (runner.h). Drift is a difference from the spec that appears
// after a reconciler was ready, such as a manual edit.

#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "agent/reconcile/registry.h"
#include "agent/reconcile/runner.h"
#include "agent/reconcilers/context.h"
#include "agent/reconcilers/serving.h"
#include "common/backoff.h"
#include "common/random.h"
#include "common/time.h"

namespace skep::agent {

/// Ready reconcilers run again at this interval, to find drift that causes no event.
inline constexpr Duration kResyncInterval{300'000};

class ReconcileLoop {
 public:
  /// `random` provides the jitter for retries and must outlive the loop.
  ReconcileLoop(Registry registry, Random& random);

  /// Sets the first spec or a new one. Refused reconcilers and those in `affected` (all if nullopt)
  /// become due at once. A running pass of an affected reconciler ends after its current effect.
  void set_context(const Context& context, const std::optional<std::set<std::string>>& affected,
                   Tick now);

  /// Updates the persistent state. Reconcilers see it in their next pass.
  void set_persistent_state(const protocol::PersistentState& state);

  /// Sets the spec version that reports refer to. It is zero until a coordinator has sent a spec.
  void set_generation(Generation generation) { generation_ = generation; }

  /// Sets when the coordinator's permit for disruptive changes expires. `serving` is the state of
  /// the local MariaDB server, which decides whether such changes need a permit.
  void set_permit(Tick permit_until, Serving serving, Tick now);
  /// Updates Context::docker_hung, and triggers the Docker reconciler when a hang begins.
  void set_docker_hung(bool hung, Tick now);
  /// Updates Context::others_serve.
  void set_others_serve(bool serve);
  /// Updates Context::member_hang, and triggers the Galera reconciler when a hang begins.
  void set_member_hang(MemberHang hang, Tick now);
  /// Passes a request, or its withdrawal, to the Docker reconciler.
  void set_docker_restart(const std::optional<DockerRestart>& restart, Tick now);

  /// Makes a reconciler due now, unless it is refused or backing off after repeated failures.
  void trigger(std::string_view reconciler, Tick now);
  /// Makes all reconcilers due now, including refused and failed ones, and resets their backoff.
  void trigger_all(Tick now);

  /// Returns the next change or batch of probes. Returns nothing if effects are in flight or no
  /// reconciler is due.
  std::vector<Effect> next(Tick now);
  /// Delivers one result for each effect returned by next(), in the same order.
  void on_results(std::vector<EffectResult> results, Tick now);
  /// Reports an output line of the running change, at most once per kProgressInterval.
  void on_progress(const std::string& line, Tick now);
  /// Call while an image pull is in flight. Returns true if it delays a teardown or the Galera
  /// reconciler. The pass is then abandoned, and the caller should cancel the pull.
  bool abandon_pull_if_blocking(Tick now);

  /// Returns when to call next(), or nullopt if effects are in flight or nothing is scheduled.
  std::optional<Tick> due() const;
  bool is_in_pass() const { return runner_.has_value(); }

  bool has_reports() const { return !reports_.empty(); }
  /// Removes and returns the reports queued since the last call, oldest first.
  std::vector<protocol::Report> take_reports();
  /// Returns a current report for every reconciler up to the gate.
  std::vector<protocol::Report> all_reports(Tick now) const;

  /// Returns the highest stage up to which all reconcilers are ready.
  protocol::Stage stage() const;
  /// Returns whether the node is serving, all reconcilers are ready and none is due.
  bool is_converged(Tick now) const;
  /// Returns whether the Consul or network reconciler has been refused or has failed repeatedly
  /// since it was last ready.
  bool is_stuck() const;
  /// Returns a status line for systemd: the stage and the first reconciler that is not ready.
  std::string describe() const;
  /// Returns the repairs withheld for lack of a permit or under `drift: report`, each in the form
  /// "reconciler: change".
  std::vector<std::string> drift() const;
  /// Returns the clock offset that the time reconciler last measured, or zero if there is none.
  Duration clock_offset() const;

 private:
  /// The number of passes that may make changes without becoming ready before backoff applies.
  /// Without it, a container that exits right after its start would be restarted in a tight loop.
  static constexpr std::uint32_t kMaxImmediateRetries = 3;

  /// The status and schedule of one reconciler. It survives when the reconcilers are rebuilt.
  struct Slot {  // NOLINT(clang-analyzer-optin.performance.Padding): one for each reconciler.
    std::string name;
    protocol::Stage stage = protocol::Stage::Enrolled;
    bool independent = false;
    protocol::ReconcilerState state = protocol::ReconcilerState::Pending;
    std::string message;
    ReasonCode reason = Reason::None;
    Explanation explanation;
    std::vector<std::string> changes;
    std::uint32_t observations = 0;
    Duration elapsed{0};
    Tick observed_at{};
    Findings findings;
    protocol::JoinTokens secrets;
    bool ready = false;       // The last completed pass left the reconciler ready.
    bool was_ready = false;   // The reconciler has been ready since its input last changed.
    bool outdated = true;     // No pass has finished since its input last changed.
    std::string drift;        // The withheld repair, if any.
    std::optional<Tick> due;  // The next pass. Nullopt after a refusal.
    bool triggered = false;   // An event has arrived since the last pass started.
    Backoff backoff{};
    /// The reason and the progress values of the last Wait that the reconciler returned.
    ReasonCode wait_reason = Reason::None;
    std::vector<std::string> wait_progress;
    /// When the current wait began. A new reason, new progress or a change to the node resets it.
    Tick waiting_since{};
    std::uint32_t timeouts = 0;          // Timeout actions taken since it was last ready.
    std::uint32_t unsettled_passes = 0;  // Passes that made changes without becoming ready.
    bool stuck = false;                  // Refused or failing repeatedly since it was last ready.
    bool failure_tolerated = false;      // The last pass failed, but the slot counts as ready.
    std::optional<Tick> reported_at;

    bool blocks() const { return !ready && !independent; }
    /// Schedules a pass because the input of the reconciler has changed.
    void invalidate(Tick now);
    /// Sets the reported reason and texts. The texts are truncated to fit in a report.
    void set_status(ReasonCode new_reason, std::string_view text, Explanation details = {});
  };

  /// Returns whether the reconciler belongs to a stage that the node may not enter yet.
  bool is_behind_gate(const Slot& slot) const;
  /// Returns whether the reconciler of `slot` has to wait for an earlier one.
  /// `blocker` is the first earlier reconciler that is not ready, or null if there is none. Any
  /// other takes precedence over an optional one.
  bool is_blocked(const Slot& slot, const Slot* blocker) const;
  /// Returns whether `blocker` is Consul, and the member can start without it.
  bool is_optional(const Slot& blocker) const;
  Slot* find(std::string_view name);
  Slot* active_slot();
  Slot* next_due(Tick now);
  void build_reconcilers(Tick now);

  // These are defined in reconcile_pass.cc.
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
  bool stale_ = false;  // The context has changed since the reconcilers were built.
  Reconcilers reconcilers_;
  std::vector<Slot> slots_;       // Parallel to reconcilers_.
  std::size_t active_index_ = 0;  // The slot that runner_ belongs to.
  std::optional<Runner> runner_;
  bool in_flight_ = false;
  bool change_reported_ = false;
  bool abandon_ = false;   // Discard the current pass when its effect completes.
  bool withheld_ = false;  // The current pass ended because its next change is not allowed now.
  std::string drift_;      // The repair withheld in the current pass.
  Tick pass_started_{};
  Tick permit_until_{};
  Serving serving_ = Serving::Unknown;
  std::vector<protocol::Report> reports_;
};

}  // namespace skep::agent
