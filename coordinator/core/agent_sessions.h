// Tracks the connection to each agent. Checks its first message (Hello) against the coordinator's
// records, applies its reports and health samples to the node's NodeState, and notices when it
// falls silent.

#pragma once

#include <optional>
#include <string>
#include <utility>

#include "coordinator/core/exit_relay.h"
#include "coordinator/core/run_state.h"
#include "coordinator/health/health_monitor.h"

namespace skep::coordinator {

class AgentSessions {
 public:
  /// `run` and `monitor` must outlive this object; `monitor` receives every new health sample.
  /// Agents whose version is not `agent_version` are marked for reinstallation, unless it is empty.
  AgentSessions(RunState& run, HealthMonitor& monitor, std::string agent_version)
      : run_(run), monitor_(monitor), agent_version_(std::move(agent_version)) {}

  /// Handles one message from an agent. Returns true if it can affect a decision.
  bool on_message(const MessageReceived& event);

  /// Times out silent agents, at most every 50 ms. Returns true if that changed the Phase
  /// (connection state) of any node.
  bool detect_silent_agents();

 private:
  void on_hello(NodeState& node, const protocol::Hello& hello);
  /// Records a reconciler's report. Returns true if it can affect a decision.
  bool on_report(NodeState& node, const protocol::Report& report);
  /// After a failed state transfer to `joiner`, asks the member that sent the data for its log.
  void request_donor_log(const NodeState& joiner);
  void on_donor_log(NodeState& donor, const protocol::LogLines& log);
  /// Reopens the SSH tunnels of silent agents that cannot dial the coordinator themselves.
  void reconnect_relays();

  RunState& run_;
  HealthMonitor& monitor_;
  std::string agent_version_;
  ExitRelay exit_relay_{run_};
  std::optional<Tick> silence_checked_at_;  // When detect_silent_agents() last ran.
};

}  // namespace skep::coordinator
