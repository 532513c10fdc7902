// A whole bring-up in memory: the real core, a ledger, a provider, an installer and agents that
// climb.
//
// Time is advanced in steps.  Fault: cut_at(n) ends the coordinator right after
// its n-th ledger write; another is built from the ledger and goes on.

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
NodeId node(int number);  // 1: sw1

class BringUp {
 public:
  explicit BringUp(Config config = three_nodes());

  /// A command from its start to its end, or until `limit` has passed; its last view.
  View run(Request request, Duration limit = Duration(1'200'000));
  View up() { return run({.kind = OperationKind::Up}); }
  View down() { return run({.kind = OperationKind::Down}); }
  /// As the run that is under way sees it now.
  View current_view() const { return core_->view(now_); }
  View observe() { return run({.kind = OperationKind::Observe}); }

  /// Somebody sets the clock; a Tick knows nothing of it.
  void shift_wall_clock(Duration by) { now_.utc += by; }
  /// Without a coordinator: agents and machines go on.
  void advance(Duration time);

  /// From the next step on: called once at each step with the time of the run.
  std::function<void(Duration)> on_step;
  /// The coordinator of the next run() dies after so many ledger writes, and is started again.
  void crash_after_write(std::uint64_t write) { crash_after_write_ = write; }

  fakes::FakeAgent& agent(int number) { return *agents_.at(node(number)); }
  void power_off(int number);
  void start(int number);

  Ledger& ledger() { return *ledger_; }
  std::uint64_t writes() const { return writes_; }
  std::uint64_t restarts() const { return restarts_; }
  Now now() const { return now_; }
  const Config& config() const { return config_; }

  fakes::FakeProvider provider;
  fakes::FakeInstaller installer;
  fakes::FakeCluster cluster;
  Duration order_duration{2'000};

 private:
  struct ScheduledEvent {
    Tick at;
    Event event;
  };

  void start_core(const Request& request);
  bool dispatch(const Event& event);
  bool execute(const Action& action);
  void step_agents();

  Config config_;
  std::unique_ptr<Ledger> ledger_;
  std::map<NodeId, std::unique_ptr<fakes::FakeAgent>> agents_;
  std::vector<fakes::FakeAgent*> all_;
  std::map<NodeId, std::string> admitted_;
  std::optional<Core> core_;
  std::vector<ScheduledEvent> scheduled_;
  Now now_;
  bool listening_ = false;
  std::uint64_t writes_ = 0;  // of this run
  std::uint64_t crash_after_write_ = 0;
  std::uint64_t restarts_ = 0;
};

}  // namespace skep::coordinator
