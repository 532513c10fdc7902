// EngineSilence: whether the engine says nothing of itself any more.  Pure.
//
// A dockerd that hangs on its own locks does so for as long as it runs (seen after its disk was
// full: 12 minutes).  All of it, or its swarm's half alone: then containers are answered for, and
// only what asks for the whole, GET /info, ends at its deadline.  A swarm without a leader is no
// such case: once it knows that, it answers at once.

#pragma once

#include <optional>

#include "agent/effects/effect.h"
#include "common/time.h"

namespace skep::agent {

/// An engine that answers nothing for so long hangs: it does so until it is restarted.
inline constexpr Duration kEngineHangs{60'000};

class EngineSilence {
 public:
  /// Of any call, or of one that asks for the whole.  One that was refused, or could not be made,
  /// was answered: nothing hangs there.
  void answered(const Answer& answer, bool asks_for_all, Tick now) {
    const bool silent = !answer && answer.error().code == Code::TimedOut;
    note(any_, silent, now);
    if (asks_for_all) note(all_, silent, now);
  }
  /// It is started, stopped or restarted: what was before says nothing about it.
  void begins() { any_ = all_ = std::nullopt; }

  bool hangs(Tick now) const { return is_long(any_, now) || is_long(all_, now); }

 private:
  /// The first call that was not answered, where none was after it.
  using Since = std::optional<Tick>;

  static void note(Since& since, bool silent, Tick now) {
    if (!silent) since.reset();
    if (silent && !since) since = now;
  }
  static bool is_long(const Since& since, Tick now) {
    return since && now - *since >= kEngineHangs;
  }

  Since any_;
  Since all_;
};

}  // namespace skep::agent
