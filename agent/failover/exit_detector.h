// Establishes that the local MariaDB process has exited without leaving its cluster. Pure.
//
// A failed probe or a Docker event only starts the check. The detector first reads the identity of
// the process, and then verifies that no server exists. In that order, it cannot name a live one.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "agent/effects/effect.h"
#include "protocol/report/member_exited.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::failover {

class ExitDetector {
 public:
  /// `socket` is the path of MariaDB's socket.
  explicit ExitDetector(std::string socket) : socket_(std::move(socket)) {}

  /// Takes the health monitor's current state. A check starts when either value becomes false.
  void observe(bool answered, bool running, Tick now);

  /// Returns the effect that is due, if any. Call on_result() exactly once for each.
  std::optional<Effect> next(const protocol::NodeSpec& spec, Tick now);
  /// Returns the report to send if `result` completes the evidence.
  std::optional<protocol::MemberExited> on_result(const EffectResult& result, Tick now);
  /// Returns when to call next(), or nullopt while idle or waiting for a result.
  std::optional<Tick> due() const { return due_; }

 private:
  enum class Step : std::uint8_t { Idle, Identify, FindProcess, Connect };

  void schedule(Step step, Tick when);
  void retry(Tick now);

  std::string socket_;
  bool answered_ = false;
  bool running_ = false;
  Step step_ = Step::Idle;
  std::optional<Tick> due_;
  int attempts_ = 0;
  protocol::MemberExited report_;
};

}  // namespace skep::agent::failover
