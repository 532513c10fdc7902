// Runs the real coordinator core against a memory ledger and a fake provider, installer and agents.
// Simulated time advances in steps of 100 ms.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "coordinator/core/core.h"
#include "tests/fakes/coordinator/fake_agents.h"
#include "tests/fakes/coordinator/fake_installer.h"
#include "tests/fakes/coordinator/fake_provider.h"

namespace skep::coordinator {

Config three_nodes();
NodeId node(int number);  // node(1) is "sw1".

class BringUp {
 public:
  explicit BringUp(Config config = three_nodes());

  /// Runs a command until it finishes or `limit` has passed, and returns its last view.
  View run(Request request, Duration limit = Duration(1'200'000));
  View up() { return run(UpRequest{}); }
  View down() { return run(DownRequest{}); }
  /// Returns the view of the run in progress.
  View current_view() const { return core_->view(now_); }
  View observe() { return run(ObserveRequest{}); }

  /// Steps the wall clock without affecting the monotonic clock.
  void shift_wall_clock(Duration by) { now_.utc += by; }
  /// Lets agents and machines run without a coordinator.
  void advance(Duration time);

  /// Called at each step with the time since the run started.
  std::function<void(Duration)> on_step;
  /// Crashes the coordinator after this many ledger writes of the next run(), and restarts it.
  void crash_after_write(std::uint64_t write) { crash_after_write_ = write; }
  /// Called after each ledger write. If it returns true, the coordinator is killed and run() ends.
  std::function<bool()> kills_after_write;

  fakes::FakeAgent& agent(int number) { return agent(node(number)); }
  /// Returns the agent of any machine, which need not exist yet. Valid until it is destroyed.
  fakes::FakeAgent& agent(const NodeId& machine);
  const std::vector<fakes::FakeAgent*>& agents() const { return all_; }
  void power_off(const NodeId& machine);
  void power_off(int number) { power_off(node(number)); }
  void start(int number);

  Ledger& ledger() { return *ledger_; }
  std::uint64_t writes() const { return writes_; }
  std::uint64_t restarts() const { return restarts_; }
  Now now() const { return now_; }
  /// Edits take effect in the next run.
  Config& config() { return config_; }
  const Config& config() const { return config_; }

  fakes::FakeProvider provider;
  fakes::FakeInstaller installer;
  fakes::FakeCluster cluster;
  CommandReports commands;  // As the event loop would read them from the state directory.
  Duration order_duration{2'000};

 private:
  struct ScheduledEvent {
    Tick at;
    Event event;
  };

  void start_core(const Request& request);
  bool dispatch(const Event& event);
  bool execute(const Action& action);
  Result<void> destroy(const DestroyMachine& call);
  void step_agents();

  Config config_;
  std::unique_ptr<Ledger> ledger_;
  std::map<NodeId, std::unique_ptr<fakes::FakeAgent>> agents_;
  std::vector<fakes::FakeAgent*> all_;
  std::map<NodeId, std::string> admitted_;
  std::optional<Core> core_;
  CommandReports observed_commands_;
  std::vector<ScheduledEvent> scheduled_;
  Now now_;
  bool listening_ = false;
  bool killed_ = false;
  std::uint64_t writes_ = 0;  // In this run.
  std::uint64_t crash_after_write_ = 0;
  std::uint64_t restarts_ = 0;
};

}  // namespace skep::coordinator
