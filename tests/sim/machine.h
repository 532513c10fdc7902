// The interface through which a simulated agent uses its machine.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "agent/effects/effect.h"
#include "common/ids.h"
#include "protocol/messages.h"

namespace skep::sim {

inline constexpr const char* kSpecFile = "/var/lib/skep/spec";

class Machine {
 public:
  virtual ~Machine() = default;

  virtual const NodeId& node() const = 0;
  virtual bool is_on() const = 0;
  /// Increases on every power change, so that work from an earlier boot can be cancelled.
  virtual std::uint64_t boot_count() const = 0;
  virtual std::string boot_id() const = 0;
  virtual protocol::HostFacts facts() const = 0;
  /// The host's clock minus the true time.
  virtual Duration clock_offset() const = 0;

  /// Whether the agent is installed and has its key pair.
  virtual bool is_installed() const = 0;
  virtual const std::string& agent_version() const = 0;
  virtual std::string agent_key() const = 0;
  /// The public key with which the agent was enrolled.
  virtual const std::string& coordinator_key() const = 0;

  /// Whether disk writes are currently slow.
  virtual bool is_slow() const = 0;
  virtual bool engine_hangs(const agent::CallDocker& call) const = 0;
  virtual std::optional<std::string> file(const std::string& path) const = 0;
  /// Returns the spec that the agent last stored.
  virtual const std::optional<protocol::NodeSpec>& spec() const = 0;
  virtual agent::EffectResult execute(const agent::Effect& effect) = 0;
  /// Executes an effect that is interrupted by a power failure.
  virtual void execute_partially(const agent::Effect& effect) = 0;
  /// Streams the container's log from its last start, including the lines already written.
  virtual void follow_log(const std::string& container) = 0;
  /// Called when the agent exits.
  virtual void stop_following_logs() = 0;
  /// Returns the grace period if `effect` stops a container that ignores SIGTERM, and otherwise
  /// zero.
  virtual Duration stop_delay(const agent::Effect& effect) const = 0;
  /// Returns for how long a bad link holds up `effect` if that is a causal read, and otherwise
  /// zero.
  virtual Duration commit_delay(const agent::Effect& effect) const = 0;
};

}  // namespace skep::sim
