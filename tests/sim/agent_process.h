// AgentLife: the agent's process on one machine: the real core, fed as its loop would feed it.
//
// Each CarryOut takes a drawn time in its lane; the effect strikes the host at a
// drawn moment in between.  A crash may come before, in the middle or after.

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
  /// `power_fails` is called where a crash at an effect takes the whole machine with it.
  AgentProcess(Environment& env, Network& network, Machine& machine,
            std::function<void()> cut_power);

  /// The unit starts: at boot, after a crash.  Nothing where it runs, is not installed, or the
  /// machine is off.
  void start();
  /// The installer starts it, or starts it again where the build is another.
  void on_installed();
  /// SIGKILL; the service manager starts it again soon.
  void kill();
  /// The machine is off: nothing of it remains.
  void power_off();

  /// Somebody else's goal, of a lower term or of another copy of the ledger.
  void receive_foreign_spec(const protocol::Assign& assign);

  bool is_running() const { return core_ != nullptr; }
  /// Null: it does not run.
  const protocol::PersistentState* persistent_state() const { return core_ ? &core_->persistent_state() : nullptr; }
  const std::optional<protocol::Assign>& last_assigned() const { return assigned_; }
  bool paused_ = false;  // it has said so of a goal that is paused, in this life
  std::uint64_t foreign_spec_count() const { return foreign_spec_count_; }
  /// What the host's event sources have to say.
  void post(const agent::Event& event);

 private:
  void terminate();
  void dispatch(agent::Event&& event);
  void perform(agent::Action& action);  // which is used up
  void execute(agent::ExecuteEffects request);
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
  std::string build_;  // that runs
  std::uint64_t run_id_ = 0;
  std::array<Tick, agent::kLaneCount> lane_free_{};
  std::optional<Tick> next_tick_;
  std::optional<protocol::Assign> assigned_;  // the last goal that this life heard
  Tick permit_until_{};
  bool reported_running_ = false;  // the member, by the last census
  Tick position_current_at_{};             // with a sample, when last
  std::uint64_t foreign_spec_count_ = 0;
};

}  // namespace skep::sim
