// Detects a deadlocked Docker daemon from request timeouts. Pure.
//
// Docker can deadlock until it is restarted, for example after its disk was full. Sometimes only
// swarm hangs: container requests succeed, but GET /info times out. A swarm that merely has no
// leader responds promptly, and is not mistaken for a hang.

#pragma once

#include <optional>

#include "agent/effects/effect.h"
#include "common/time.h"

namespace skep::agent {

/// Docker is considered hung once requests have timed out for this long.
inline constexpr Duration kDockerHangTimeout{60'000};

class DockerHangDetector {
 public:
  /// Records the result of a Docker request. `is_info_request` is true for GET /info. Any result
  /// other than a timeout, even a refused connection, shows that Docker is not hung.
  void on_result(const EffectResult& result, bool is_info_request, Tick now) {
    const bool timed_out = !result && result.error().code == Code::TimedOut;
    update(any_request_, timed_out, now);
    if (is_info_request) update(info_request_, timed_out, now);
  }
  /// Call this when Docker is started, stopped or restarted.
  void reset() { any_request_ = info_request_ = std::nullopt; }

  bool is_hung(Tick now) const {
    return has_expired(any_request_, now) || has_expired(info_request_, now);
  }

 private:
  /// When the current run of consecutive timeouts began.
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
