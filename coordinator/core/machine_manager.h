// Takes each node from "no machine" to "agent installed": schedules the calls to the provider and
// the SSH installer, and records their results.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "coordinator/core/call_scheduler.h"
#include "coordinator/core/run_state.h"

namespace skep::coordinator {

class MachineManager {
 public:
  /// `run` must outlive this object. `coordinator_key` is the public CURVE key (Z85) that newly
  /// installed agents will trust.
  MachineManager(RunState& run, std::string coordinator_key)
      : run_(run), coordinator_key_(std::move(coordinator_key)) {}

  /// Handlers for events that concern all nodes. An error ends the run (the current command).
  Result<void> on_started();
  Result<void> on_prepared(const EnvironmentPrepared& event);
  Result<void> on_listening(const Listening& event);
  Result<void> on_described(const MachinesDescribed& event);

  /// Handlers for the result of a call for one node. Code::Refused stops work on that node; any
  /// other error is retried with backoff.
  void on_ordered(const MachineOrdered& event);
  void on_ssh_checked(const SshChecked& event);
  void on_installed(const AgentInstalled& event);

  /// Emits the calls that are due. Each node has at most one call in flight.
  void start_due_calls();

  /// Returns the number of machines started and agents installed in this run.
  std::uint32_t changes() const { return changes_; }

 private:
  void upgrade_agents();
  void start_call(const DueCall& call);

  RunState& run_;
  std::string coordinator_key_;
  bool describing_ = false;           // A DescribeMachines effect is in flight.
  std::optional<Tick> described_at_;  // When the provider last finished listing machines.
  std::uint32_t changes_ = 0;
};

}  // namespace skep::coordinator
