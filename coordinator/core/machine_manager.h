// Takes each node from "no machine" to "agent installed", and destroys machines for operations:
// schedules the calls to the provider and the SSH installer, and records their results.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "coordinator/core/call_scheduler.h"
#include "coordinator/core/run_state.h"
#include "coordinator/operations/step.h"

namespace skep::coordinator {

class MachineManager {
 public:
  /// `run` must outlive this object.
  explicit MachineManager(RunState& run) : run_(run) {}

  /// Handlers for events that concern all nodes. An error ends the run (the current command).
  Result<void> on_started();
  Result<void> on_prepared(const EnvironmentPrepared& event);
  Result<void> on_listening(const Listening& event);
  Result<void> on_described(const MachinesDescribed& event);

  /// Handlers for the result of a call for one node. Code::Refused stops work on that node; any
  /// other error is retried with backoff.
  void on_ordered(const MachineOrdered& event);
  void on_destroyed(const MachineDestroyed& event);
  void on_ssh_checked(const SshChecked& event);
  void on_installed(const AgentInstalled& event);

  /// Emits the calls that are due. Each node has at most one call in flight.
  /// `effect` is what the current operation needs. Without one, only `up` and `recover` make calls,
  /// except to enroll an agent that has fact::kEnrollmentDue.
  void start_due_calls(const std::optional<operations::MachineEffect>& effect);

  /// Returns the number of machines started and agents installed in this run.
  std::uint32_t changes() const { return changes_; }

 private:
  void listen();
  void record_failure(NodeState& node, const std::string& message) const;
  void follow_key_rotation();
  void upgrade_agents();
  void start_call(const DueCall& call);
  void start_order(const NodeState& node);
  void start_destruction(const operations::MachineEffect& effect);
  const NodeConfig& config_of(const NodeState& node) const;

  RunState& run_;
  CredentialVersion listening_key_;     // That of the last Listen effect.
  bool describing_ = false;             // A DescribeMachines effect is in flight.
  std::optional<Tick> described_at_;    // When the provider last finished listing machines.
  std::uint64_t described_roster_ = 0;  // The RunState::roster_revision() of the latest listing.
  std::uint32_t changes_ = 0;
};

}  // namespace skep::coordinator
