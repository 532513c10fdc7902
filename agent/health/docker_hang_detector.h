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
inline constexpr Duration kDockerHangTimeout{60'000};

class DockerHangDetector {
 public:
  /// Of any call, or of one that asks for the whole.  One that was refused, or could not be made,
  /// was answered: nothing hangs there.
  void on_result(const EffectResult& result, bool is_info_request, Tick now) {
    const bool timed_out = !result && result.error().code == Code::TimedOut;
    update(any_request_, timed_out, now);
    if (is_info_request) update(info_request_, timed_out, now);
  }
  /// It is started, stopped or restarted: what was before says nothing about it.
  void reset() { any_request_ = info_request_ = std::nullopt; }

  bool is_hung(Tick now) const { return has_expired(any_request_, now) || has_expired(info_request_, now); }

 private:
  /// The first call that was not answered, where none was after it.
  using Since = std::optional<Tick>;

  static void update(Since& since, bool timed_out, Tick now) {
    if (!timed_out) since.reset();
    if (timed_out && !since) since = now;
  }
  static bool has_expired(const Since& since, Tick now) {
    return since && now - *since >= kDockerHangTimeout;
  }

  Since any_request_;
  Since info_request_;
};

}  // namespace skep::agent
