// Runner: takes one room through one pass: look, decide, change one thing, look again, prove.
//
// Pure: next() says what to carry out, answered() takes what came of it.

#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcile/reconciler.h"
#include "common/result.h"

namespace skep::agent {

/// What a room's last passes ended with, and for how long by now.
struct WaitHistory {
  Reason reason = Reason::None;       // None if the last pass did not end with a wait.
  std::vector<std::string> progress;  // See Wait::progress.
  Duration elapsed{0};
  std::uint32_t timeouts = 0;  // waits that were in vain, since the room last stood
};

class Runner {
 public:
  /// A room that wants more changes than this in one pass is not getting anywhere.
  static constexpr std::size_t kMaxChanges = 32;

  /// Whom a look asks, in this order.  What lies on the disk comes last: who was seen to have ended
  /// changes it no more.
  enum class Source : std::uint8_t { Other, Docker, Consul, Local };

  struct Ready {};
  using Outcome = std::variant<Ready, Wait>;

  /// The room outlives the runner.
  explicit Runner(const Reconciler& reconciler, WaitHistory history = {});

  /// What to carry out now; nothing when the pass has ended.
  std::optional<Effect> next() const;
  /// The same, with all looks that ask the same: the engine, Consul, or what lies on this machine.
  /// They are given away, and to be answered before it is asked again.
  std::vector<Effect> next_batch();
  void on_result(EffectResult result);

  /// The change that next() is about to begin is a disruptive one.
  bool is_disruptive() const;
  /// It changes something on this node.
  bool modifies_node() const;
  bool restores_service() const;
  /// Ends the pass as a Wait instead of beginning that change.
  void withhold(Reason reason, const std::string& message, Duration recheck_after);

  /// Returns the result of the pass, or nullopt while it is running. An error always has a reason.
  const std::optional<Result<Outcome>>& outcome() const { return outcome_; }

  /// What it is at, in words: the change under way, "look" or "prove".
  std::string describe() const;
  bool is_changing() const { return phase_ == Phase::Changing && !outcome_; }

  /// What was changed so far, in words and in order.
  const std::vector<std::string>& changes() const { return changes_; }
  std::uint32_t observations() const { return observations_; }
  /// It gave up a wait, and made the change that comes with that.
  bool timed_out() const { return timed_out_ && !changes_.empty(); }

  /// The room's own words to the coordinator, from the last whole look; empty before one.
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
  void fail(Error error, Reason default_reason);
  void finish(Result<Outcome> result);

  const Reconciler& reconciler_;
  WaitHistory wait_history_;
  Phase phase_ = Phase::Observing;
  std::vector<Effect> probes_;  // of this look or proof, as the room wants them answered
  std::vector<ProbeOrder> order_;    // in which they are asked
  std::size_t completed_ = 0;
  bool follow_ups_added_ = false;        // the further looks are among them
  std::vector<EffectResult> results_;    // each in its place
  std::vector<EffectResult> observation_;  // the last whole look
  bool has_observation_ = false;
  std::optional<Findings> findings_;  // in that one, where the room told it at once
  std::optional<Change> change_;
  std::vector<std::string> changes_;
  std::optional<std::string> failed_key_;  // The retry_key of the last change, if that failed.
  std::uint32_t observations_ = 0;
  bool timed_out_ = false;
  std::optional<Result<Outcome>> outcome_;
};

}  // namespace skep::agent
