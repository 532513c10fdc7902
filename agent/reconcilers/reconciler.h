// The interface for bringing one part of the node in line with the spec.
//
// A reconciler is pure: it returns effects and is given their results. The Runner executes its
// probes (read-only effects), asks it for the next change, makes that change and probes again. When
// nothing is left to change, the reconciler verifies the outcome by an independent method. One such
// run is called a pass.
//
// A reconciler keeps no state between calls, so it reaches the same result after a crash at any
// point.

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "agent/effects/effect.h"
#include "common/explanation.h"
#include "common/reasons/agent.h"
#include "common/result.h"
#include "protocol/messages.h"

namespace skep::agent {

/// Why a tool failed.
struct Diagnosis {
  Error error;
  /// Set if the obstacle goes away by itself. The pass then ends with a Wait instead of failing.
  std::optional<Duration> recheck_after{};
};

/// One step toward the desired state.
struct Change {
  std::string description;  // Imperative, for the operator: "create volume group skep".
  Effect effect;
  bool disruptive = false;    // Needs the coordinator's permission while MariaDB is serving.
  bool publish_only = false;  // Changes nothing on this node, so it is allowed on a paused one.
  /// Repairs a crash, hang or loss, so it is made even if skep.yaml has `drift: report`.
  bool restores_service = false;
  /// If the effect fails, probe again instead of failing the pass. This is for errors that may be
  /// harmless, such as "already part of a swarm". A second failure in a row fails the pass.
  bool reprobe_on_failure = false;
  /// With reprobe_on_failure: distinguishes this change from others of the same reconciler, so
  /// that failures of two different changes do not count as a repeated failure.
  std::string retry_key;
  /// An HTTP body that contains this text is a failure regardless of the status. Docker reports
  /// errors during a pull inside a 200 response.
  std::string failure_marker;
  /// Reported if the change fails, unless the effect's error has a reason of its own.
  ReasonCode failure_reason = Reason::ChangeFailed;
  Explanation failure_explanation;
  /// Further effects of this change. Each runs only if the previous one succeeded.
  std::vector<Effect> followed_by;
  /// If set, turns a tool's nonzero exit status into the outcome of the pass.
  std::function<Diagnosis(const ToolResult&)> diagnose;
  /// If set, another reconciler whose input this change alters, as a new spec would.
  std::string_view affects{};
};

/// The change to make once a wait has lasted for `timeout` with the same reason and progress.
struct TimeoutAction {
  Duration timeout;
  Change change;
  /// Doubles the timeout each time the change does not help, since the cause may be elsewhere.
  bool exponential = false;
};

/// A ReasonCode without a default value, so that an aggregate that omits it does not compile.
class RequiredReason {
 public:
  RequiredReason(ReasonCode reason) : reason_(reason) {}  // NOLINT(google-explicit-constructor)
  operator ReasonCode() const { return reason_; }         // NOLINT(google-explicit-constructor)

 private:
  ReasonCode reason_;
};

/// The reconciler can do nothing until another process or node makes progress.
struct Wait {
  RequiredReason reason;
  std::string message;  // Such as "waiting for Consul to elect a leader".
  Explanation explanation{};
  Duration recheck_after{1000};  // An event can trigger the next pass earlier.
  std::optional<TimeoutAction> on_timeout{};
  /// Observed values, such as a seqno, whose change restarts the timer of `on_timeout`. They are
  /// only compared, never shown.
  std::vector<std::string> progress{};
  /// The node works meanwhile. A ready reconciler stays ready, but its report counts as outdated.
  bool harmless = false;
};

/// The observed state matches the spec.
struct Satisfied {};

using Decision = std::variant<Satisfied, Change, Wait>;

/// Returns the wait for a diagnosis that has `recheck_after`.
inline Wait to_wait(const Diagnosis& diagnosis) {
  const Error& error = diagnosis.error;
  return {error.reason, error.message, error.explanation, *diagnosis.recheck_after};
}

using protocol::Findings;

class Reconciler {
 public:
  virtual ~Reconciler() = default;

  virtual std::string_view name() const = 0;
  /// Returns the bring-up stage that the node cannot reach until this reconciler is satisfied.
  virtual protocol::Stage stage() const = 0;
  /// Returns whether the reconciler needs only the reconcilers of Stage::Prepared, and none needs
  /// it. It then blocks no other and does not lower the node's stage.
  virtual bool is_independent() const { return false; }
  /// Returns whether the node works in spite of `error`. The reconciler then counts as ready, and
  /// its report carries the error as a warning. `results` is the same as for the last decide().
  virtual bool is_tolerable(const Error& /*error*/,
                            std::span<const EffectResult> /*results*/) const {
    return false;
  }
  /// Returns how soon to retry after a tolerable error, if the periodic pass is too late.
  virtual std::optional<Duration> retry_interval() const { return std::nullopt; }
  /// Returns how often to observe something that changes without an event, if that is needed.
  virtual std::optional<Duration> poll_interval() const { return std::nullopt; }
  /// Returns the read-only effects whose results decide() needs.
  virtual std::vector<Effect> probes() const = 0;

  /// Returns probes that depend on the results of probes(), such as one for a device that is named
  /// in a file.
  virtual std::vector<Effect> follow_up_probes(std::span<const EffectResult> /*results*/) const {
    return {};
  }

  /// Returns the next step. `results` holds those of probes() and then of follow_up_probes().
  /// Returns a refusal() if the operator must act; any other error is retried.
  virtual Result<Decision> decide(std::span<const EffectResult> results) const = 0;

  /// Returns the probes for verify(). May be empty only if decide() already observes the outcome
  /// independently of the tool that made the change.
  virtual std::vector<Effect> verification_probes() const { return {}; }
  /// Checks the results of verification_probes(). An error fails the pass, which is retried.
  virtual Result<void> verify(std::span<const EffectResult> /*results*/) const { return {}; }

  struct Evaluation {
    Result<Decision> decision;
    std::optional<Findings> findings{};  // If nullopt, the runner calls findings().
  };
  /// Combines decide() and findings(). Override it if parsing the results twice is expensive.
  virtual Evaluation evaluate(std::span<const EffectResult> results) const {
    return {decide(results)};
  }

  /// Return what to report to the coordinator. `results` is the same as for the last decide().
  virtual Findings findings(std::span<const EffectResult> /*results*/) const { return {}; }
  virtual protocol::JoinTokens secrets(std::span<const EffectResult> /*results*/) const {
    return {};
  }
};

}  // namespace skep::agent
