// Simulates the agent process on one machine, by driving the real agent core as its event loop
// does.
//
// Each effect occupies its lane for a random time and changes the host at a random point within it.
// A crash can occur before, during or after the change.

#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "agent/core/core.h"
#include "tests/sim/environment.h"
#include "tests/sim/machine.h"
#include "tests/sim/network.h"

namespace skep::sim {

class AgentProcess {
 public:
  /// `cut_power` is called to inject a power failure during an effect.
  AgentProcess(Environment& env, Network& network, Machine& machine,
               std::function<void()> cut_power);

  /// Does nothing if the agent is already running or not installed, or if the machine is off.
  void start();
  /// Starts the agent after an installation, or restarts it if the version has changed.
  void on_installed();
  /// Sends SIGKILL. systemd restarts the agent within seconds.
  void kill();
  /// Stops the agent without a restart.
  void power_off();

  /// Delivers a spec from a coordinator with a lower term or another copy of the ledger.
  void receive_foreign_spec(const protocol::Assign& assign);

  bool is_running() const { return core_ != nullptr; }
  /// Increases whenever the agent starts or exits.
  std::uint64_t run_id() const { return run_id_; }
  /// Returns null if the agent is not running.
  const protocol::PersistentState* persistent_state() const {
    return core_ ? &core_->persistent_state() : nullptr;
  }
  const std::optional<protocol::Assign>& last_assigned() const { return assigned_; }
  std::uint64_t foreign_spec_count() const { return foreign_spec_count_; }
  /// Delivers an event from the host on the loop's next turn.
  void post(const agent::Event& event);

 private:
  void terminate();
  void dispatch(agent::Event&& event);
  void perform(agent::Action& action);  ///< Moves from `action`.
  void execute(agent::ExecuteEffects request);
  void execute_concurrently(agent::ExecuteEffects request);
  void execute_probes(agent::ExecuteEffects request, std::vector<agent::EffectResult> results);
  void hang(const agent::ExecuteEffects& request, Duration limit, std::uint64_t run_id,
            std::vector<agent::EffectResult> results = {});
  void schedule_tick();
  void on_assign(const protocol::Assign& assign);
  void record(const protocol::Message& message);
  void record(const protocol::Health& health);
  void record(const agent::Effect& effect);
  void record_while_paused(std::span<const agent::Effect> effects);
  Duration draw_duration(const agent::Effect& effect);

  Environment& env_;
  Network& network_;
  Machine& machine_;
  std::function<void()> cut_power_;
  std::unique_ptr<agent::Core> core_;
  std::string build_;  ///< The running version.
  std::string key_;    ///< The key that the process has loaded.
  /// Incremented on start and exit, to cancel pending callbacks.
  std::uint64_t run_id_ = 0;
  std::array<Tick, agent::kLaneCount> lane_free_{};
  std::optional<Tick> next_tick_;
  std::optional<protocol::Assign> assigned_;  ///< The newest spec that this process received.
  Tick permit_until_{};
  bool paused_ = false;            ///< Whether this process has acknowledged a paused spec.
  bool reported_running_ = false;  ///< Whether the last position report said "running".
  Tick position_current_at_{};     ///< When that report last agreed with a health sample.
  std::uint64_t foreign_spec_count_ = 0;
};

}  // namespace skep::sim
