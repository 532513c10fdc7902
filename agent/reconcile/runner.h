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
struct Waited {
  Reason reason = Reason::None;       // None if the last pass did not end with a wait.
  std::vector<std::string> progress;  // See Wait::progress.
  Duration time{0};
  std::uint32_t given_up = 0;  // waits that were in vain, since the room last stood
};

class Runner {
 public:
  /// A room that wants more changes than this in one pass is not getting anywhere.
  static constexpr std::size_t kChangesMax = 32;

  /// Whom a look asks, in this order.  What lies on the disk comes last: who was seen to have ended
  /// changes it no more.
  enum class Source : std::uint8_t { Other, Engine, Consul, Here };

  struct Proved {};
  using End = std::variant<Proved, Wait>;

  /// The room outlives the runner.
  explicit Runner(const Room& room, Waited waited = {});

  /// What to carry out now; nothing when the pass has ended.
  std::optional<Effect> next() const;
  /// The same, with all looks that ask the same: the engine, Consul, or what lies on this machine.
  /// They are given away, and to be answered before it is asked again.
  std::vector<Effect> next_few();
  void answered(Answer answer);

  /// The change that next() is about to begin is a disruptive one.
  bool about_to_disrupt() const;
  /// It changes something on this node.
  bool about_to_touch() const;
  bool about_to_revive() const;
  /// Ends the pass as a Wait instead of beginning that change.
  void withhold(Reason reason, const std::string& words, Duration again);

  /// Returns the result of the pass, or nullopt while it is running. An error always has a reason.
  const std::optional<Result<End>>& ended() const { return ended_; }

  /// What it is at, in words: the change under way, "look" or "prove".
  std::string words() const;
  bool changing() const { return phase_ == Phase::Changing && !ended_; }

  /// What was changed so far, in words and in order.
  const std::vector<std::string>& changes() const { return changes_; }
  std::uint32_t looks() const { return looks_made_; }
  /// It gave up a wait, and made the change that comes with that.
  bool gave_up() const { return in_vain_ && !changes_.empty(); }

  /// The room's own words to the coordinator, from the last whole look; empty before one.
  Findings found() const;
  protocol::JoinTokens secrets() const;

 private:
  enum class Phase { Looking, Changing, Proving };
  struct Turn {
    Source source;
    std::size_t place;
    auto operator<=>(const Turn&) const = default;
  };

  void look();
  void looked();
  void ask(std::vector<Effect> effects);
  void ask_further(std::vector<Effect> effects);
  void decide();
  void prove();
  void changed(const Answer& answer);
  void fail(Error error, Reason default_reason);
  void end(Result<End> result);

  const Room& room_;
  Waited waited_;
  Phase phase_ = Phase::Looking;
  std::vector<Effect> asked_;  // of this look or proof, as the room wants them answered
  std::vector<Turn> order_;    // in which they are asked
  std::size_t answered_ = 0;
  bool further_ = false;        // the further looks are among them
  std::vector<Answer> seen_;    // each in its place
  std::vector<Answer> looked_;  // the last whole look
  bool looked_whole_ = false;
  std::optional<Findings> found_;  // in that one, where the room told it at once
  std::optional<Change> change_;
  std::vector<std::string> changes_;
  std::optional<std::string> failed_key_;  // The retry_key of the last change, if that failed.
  std::uint32_t looks_made_ = 0;
  bool in_vain_ = false;
  std::optional<Result<End>> ended_;
};

}  // namespace skep::agent
