// The coordinator's pure core: events go in and effects come out. It has no clock, disk or socket.
//
// Effects are values of type Action (events.h). The event loop executes them in order, and finishes
// each write to the ledger (the coordinator's database) before any later effect, so a decision is
// durable before it is acted on. A Core that is rebuilt from the ledger after a crash at any point
// therefore reaches the same result.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "coordinator/core/account_sync.h"
#include "coordinator/core/agent_sessions.h"
#include "coordinator/core/auto_replacer.h"
#include "coordinator/core/completion.h"
#include "coordinator/core/events.h"
#include "coordinator/core/machine_manager.h"
#include "coordinator/core/operation_runner.h"
#include "coordinator/core/run_state.h"
#include "coordinator/core/spec_publisher.h"
#include "coordinator/health/health_monitor.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

class Core {
 public:
  /// `state` is the ledger as read at `now`. The core applies its own Save effects to this copy.
  Core(Config config, Request request, ClusterState state, Keyring keyring,
       std::string agent_version, Now now);
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  /// Handles `events` and returns the effects to execute, in order. Policy is evaluated once per
  /// call, so pass events that arrived together in one call. Returns nothing once finished().
  std::vector<Action> handle(std::span<const Event> events, Now now);
  std::vector<Action> handle(const Event& event, Now now) {
    return handle(std::span(&event, 1), now);
  }
  /// Returns a snapshot of the cluster's status. Once finished(), it includes the outcome.
  View view(Now now) const;
  bool finished() const { return outcome_.has_value(); }

 private:
  /// Passes `event` to its handler. Returns true if it can affect a decision.
  bool dispatch(const Event& event);
  void evaluate();
  void evaluate_corruption();
  void evaluate_data_check();
  void evaluate_health();
  void log_stage_changes();
  void finish(RunOutcome outcome);
  void finish_on_error(Result<void> result);
  void record_run_summary(bool succeeded);
  std::uint32_t changes() const;

  RunState run_;
  HealthMonitor monitor_;
  MachineManager machines_;
  AgentSessions sessions_;
  SpecPublisher publisher_;
  OperationRunner operations_;
  AutoReplacer replacer_{run_, operations_};
  CompletionChecker completion_;
  AccountSync accounts_{run_};
  std::optional<Tick> evaluated_at_;
  Tick health_evaluated_at_;
  /// Each node's stage (how far its setup has come), as last written to the event log.
  std::map<NodeId, protocol::Stage> stages_;
  std::optional<Error> operation_error_;
  std::optional<RunOutcome> outcome_;
  bool interrupted_ = false;
};

}  // namespace skep::coordinator
