// Runs one pass of one reconciler: observe, decide, make one change, observe again, and verify.
//
// The runner does no I/O. The caller executes what next() returns and passes the result to
// on_result() until outcome() is set.

#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/reconciler.h"
#include "common/result.h"

namespace skep::agent {

/// The wait with which a reconciler's recent passes ended, and how long it has lasted.
struct WaitHistory {
  ReasonCode reason = Reason::None;   // None if the last pass did not end with a wait.
  std::vector<std::string> progress;  // The observed values whose change restarts `elapsed`.
  Duration elapsed{0};
  std::uint32_t timeouts = 0;  // Timeout actions taken since the reconciler was last ready.
};

class Runner {
 public:
  /// A pass that needs more changes fails with Reason::TooManyChanges.
  static constexpr std::size_t kMaxChanges = 32;

  /// What a probe queries. Probes run in this order. Local files come last, so that they are final
  /// if an earlier probe saw that their writer had exited.
  enum class Source : std::uint8_t { Other, Docker, Consul, Local };

  struct Ready {};
  using Outcome = std::variant<Ready, Wait>;

  /// `reconciler` must outlive the runner.
  explicit Runner(const Reconciler& reconciler, WaitHistory history = {});

  /// Returns the effect to execute now, or nullopt if the pass has finished.
  std::optional<Effect> next() const;
  /// Like next(), but returns all pending probes of Docker, Consul or local state together. The
  /// effects are moved out: call on_result() for each, in order, before asking for more.
  std::vector<Effect> next_batch();
  void on_result(EffectResult result);

  /// These three describe the change that next() would return. They are false if there is none.
  bool is_disruptive() const;
  bool modifies_node() const;
  bool restores_service() const;
  std::string_view affects() const { return is_changing() ? change_->affects : ""; }
  /// Ends the pass with a Wait instead of making the pending change.
  void withhold(ReasonCode reason, const std::string& message, Duration recheck_after);

  /// Returns the result of the pass, or nullopt while it is running. An error always has a reason.
  const std::optional<Result<Outcome>>& outcome() const { return outcome_; }

  /// Returns the description of the current change, or "checking" or "verifying".
  std::string describe() const;
  bool is_changing() const { return phase_ == Phase::Changing && !outcome_; }

  /// Returns the descriptions of the changes made so far, in order.
  const std::vector<std::string>& changes() const { return changes_; }
  std::uint32_t observations() const { return observations_; }
  /// Returns whether a wait timed out in this pass and its TimeoutAction was taken.
  bool timed_out() const { return timed_out_ && !changes_.empty(); }
  /// Returns whether the pass has failed with an error that the reconciler tolerates.
  bool failed_tolerably() const {
    return outcome_ && !*outcome_ && reconciler_.is_tolerable(outcome_->error(), observation_);
  }

  /// Return the reconciler's report of the last complete observation. Empty before the first.
  Findings findings() const;
  protocol::JoinTokens secrets() const;

 private:
  enum class Phase { Observing, Changing, Verifying };
  struct ProbeOrder {
    Source source;
    std::size_t index;
    auto operator<=>(const ProbeOrder&) const = default;
  };

  void observe();
  void on_probes_done();
  void set_probes(std::vector<Effect> effects);
  void add_probes(std::vector<Effect> effects);
  void decide();
  void verify();
  void on_change_result(const EffectResult& result);
  void fail(Error error, ReasonCode default_reason);
  void finish(Result<Outcome> result);

  const Reconciler& reconciler_;
  WaitHistory wait_history_;
  Phase phase_ = Phase::Observing;
  std::vector<Effect> probes_;     // In the order in which the reconciler listed them.
  std::vector<ProbeOrder> order_;  // In execution order.
  std::size_t completed_ = 0;
  bool follow_ups_added_ = false;
  std::vector<EffectResult> results_;      // Parallel to probes_.
  std::vector<EffectResult> observation_;  // The results of the last complete observation.
  bool has_observation_ = false;
  std::optional<Findings> findings_;  // Set if evaluate() returned findings.
  std::optional<Change> change_;
  std::vector<std::string> changes_;
  std::optional<std::string> failed_key_;  // The retry_key of the last change, if that failed.
  std::uint32_t observations_ = 0;
  bool timed_out_ = false;
  std::optional<Result<Outcome>> outcome_;
};

}  // namespace skep::agent
