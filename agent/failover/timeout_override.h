// Shortens the local member's timeouts when a peer's process has exited, then restores them. Pure.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "agent/effects/effect.h"
#include "agent/failover/timeouts.h"
#include "protocol/report/member_exited.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::failover {

/// Holds the original timeouts while they are shortened, for an agent that restarts meanwhile. Like
/// the short timeouts, it does not survive a reboot.
inline constexpr const char* kUndoPath = "/run/skep/failover";
/// The timeouts are restored this long after the report if there is no new view.
inline constexpr Duration kViewTimeout{3'000};

class TimeoutOverride {
 public:
  /// `socket` is the path of MariaDB's socket.
  explicit TimeoutOverride(std::string socket) : socket_(std::move(socket)) {}

  /// Handles a report from the coordinator. Ignores it if `spec` or the size of the view rules out
  /// a fast failover, or if another one is under way.
  void on_report(const protocol::MemberExited& report, const protocol::NodeSpec& spec, Tick now);

  /// Returns the effect that is due, if any. Call on_result() exactly once for each.
  std::optional<Effect> next(const protocol::NodeSpec& spec, Tick now);
  void on_result(const EffectResult& result, Tick now);
  /// Returns when to call next(), or nullopt while idle or waiting for a result.
  std::optional<Tick> due() const { return due_; }

 private:
  enum class Step : std::uint8_t {
    ReadUndo,  // Once, when the agent starts.
    Idle,
    CheckView,
    ReadTimeouts,
    WriteUndo,
    Shorten,
    AwaitView,
    Restore,
    RemoveUndo,
  };

  /// Each returns the step that follows `result`. The same step is repeated after a delay.
  Step advance(const EffectResult& result, Tick now);
  Step on_undo_file(const EffectResult& result);
  Step on_timeouts(const EffectResult& result);
  /// Returns whether the member is still in the reported view, together with the reported process.
  bool is_reported_view(const EffectResult& result) const;

  std::string socket_;
  Step step_ = Step::ReadUndo;
  std::optional<Tick> due_ = Tick{};
  protocol::MemberExited report_;
  Tick deadline_{};
  Timeouts original_;
};

}  // namespace skep::agent::failover
