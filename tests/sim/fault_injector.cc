#include "tests/sim/fault_injector.h"

#include <iterator>
#include <utility>

namespace skep::sim {

using namespace std::chrono_literals;

void FaultInjector::start() {
  const auto block_link = [this](Network::Direction direction) {
    // Draw this first: the evaluation order of arguments differs between compilers.
    const Duration duration = env_.rng.between(1s, 30s);
    targets_.network.block(random_node(), direction, duration);
  };
  schedule(Fault::AgentKilled, [this] { targets_.agents.at(random_node())->kill(); });
  schedule(Fault::CoordinatorKilled, [this] { targets_.coordinator.kill(); });
  schedule(Fault::CoordinatorPowerCut, [this] { targets_.coordinator.cut_power(); });
  schedule(Fault::LedgerDiskFull, [this] {
    targets_.coordinator.fill_disk(true);
    env_.queue.after(env_.rng.between(1s, 30s), [this] { targets_.coordinator.fill_disk(false); });
  });
  schedule(Fault::CommandInterrupted, [this] { targets_.coordinator.interrupt(); });
  schedule(Fault::PowerCut, [this] { targets_.cut_power(random_node()); });
  schedule(Fault::FullPowerCut, [this] {
    for (const auto& [node, machine] : targets_.machines) targets_.cut_power(node);
  });
  schedule(Fault::ConnectionCut, [this] { targets_.network.cut(random_node()); });
  schedule(Fault::LinkToAgentCut, [=] { block_link(Network::Direction::ToAgent); });
  schedule(Fault::LinkToCoordinatorCut, [=] { block_link(Network::Direction::ToCoordinator); });
  schedule(Fault::NetworkPartition, [this] { partition_members(); });
  schedule(Fault::LeftBehind, [this] { leave_behind(); });
  schedule(Fault::MachinesGone, [this] { lose_machines(); });
  schedule(Fault::ClockJumps, [this] { jump_clock(); });
  schedule(Fault::DiskFull, [this] { fill_disk(random_machine()); });
  schedule(Fault::ForeignCoordinator, [this] { send_foreign_spec(random_node()); });
  schedule(Fault::SettingsChanged, [this] { targets_.coordinator.change_settings(); });
  schedule(Fault::DiskSlow, [this] { slow_disk(random_machine()); });
  schedule(Fault::EngineHangs, [this] { random_machine().hang_engine(); });
  schedule(Fault::WrongNodeNamed, [this] { targets_.coordinator.misspell_node(random_node()); });
  schedule(Fault::NodeTakenOut, [this] { targets_.coordinator.remove_from_config(random_node()); });
  schedule(Fault::SkepUpgraded,
           [this] { env_.version = env_.version == "0.1.0" ? "0.1.1" : "0.1.0"; });
  schedule(Fault::SecondOperator, [this] { targets_.coordinator.run_opposite_command(); });
  schedule(Fault::LedgerRestored, [this] { targets_.coordinator.restore_backup(); });
  schedule(Fault::LedgerLost, [this] { targets_.coordinator.lose_ledger(); });
  schedule(Fault::EditedByHand, [this] { random_machine().edit_by_hand(); });
}

void FaultInjector::schedule(Fault fault, std::function<void()> callback) {
  const Duration mean(static_cast<Duration::rep>(env_.profile.rate(fault)));
  if (mean.count() == 0) return;
  env_.queue.after(env_.rng.between(mean / 4, 2 * mean),
                   [this, fault, callback = std::move(callback)] {
                     if (!env_.faults_active()) return;
                     if (env_.is_before_faults()) return schedule(fault, callback);
                     ++env_.stats.faults[std::string(fault_name(fault))];
                     callback();
                     schedule(fault, callback);
                   });
}

NodeId FaultInjector::random_node() {
  const auto index = static_cast<std::ptrdiff_t>(env_.rng.below(targets_.machines.size()));
  return std::next(targets_.machines.begin(), index)->first;
}

void FaultInjector::partition_members() {
  if (!targets_.cluster.links.is_intact()) return;
  std::set<NodeId> isolated{random_node()};
  if (env_.rng.percent(30)) isolated.insert(random_node());
  if (env_.trace.enabled()) {
    for (const NodeId& node : isolated) env_.trace.log(node.value, "partitioned");
  }
  targets_.cluster.partition(std::move(isolated));
  env_.queue.after(env_.rng.between(1s, 40s), [this] {
    if (env_.trace.enabled()) env_.trace.log("links", "partition healed");
    targets_.cluster.partition({});
  });
}

void FaultInjector::leave_behind() {
  if (!targets_.cluster.links.is_intact()) return;
  const NodeId left = random_node();
  if (env_.trace.enabled()) env_.trace.log(left.value, "partitioned until evicted");
  targets_.cluster.partition({left});
  env_.queue.after(env_.rng.between(8s, 20s), [this, left] {
    if (env_.trace.enabled()) env_.trace.log(left.value, "reconnected as the others crash");
    for (const auto& [node, machine] : targets_.machines) {
      if (node != left) targets_.cluster.galera.crash(node);
    }
    targets_.cluster.partition({});
  });
}

/// Takes machines away for so long that the operator must decide whether to recover without them.
void FaultInjector::lose_machines() {
  if (!env_.unavailable.empty() || targets_.cluster.galera.acknowledged().empty()) return;
  const std::size_t count = 1 + env_.rng.below(targets_.machines.size() - 1);
  if (env_.rng.percent(40)) return cut_machines_off(count);
  while (env_.unavailable.size() < count) env_.unavailable.insert(random_node());
  const bool others_stay_up = env_.rng.percent(30);
  for (const auto& [node, machine] : targets_.machines) {
    if (!others_stay_up || env_.unavailable.contains(node)) targets_.cut_power(node);
  }
  for (const NodeId& node : env_.unavailable) {
    if (env_.trace.enabled()) env_.trace.log(node.value, "stays off");
    env_.queue.after(env_.rng.between(60s, 400s), [this, node] {
      env_.unavailable.erase(node);
      targets_.switch_on(node);
    });
  }
}

/// Isolates machines that keep running, and that may still form a Primary Component.
void FaultInjector::cut_machines_off(std::size_t count) {
  if (!cut_off_.empty() || !targets_.cluster.links.is_intact()) return;
  while (cut_off_.size() < count) cut_off_.insert(random_node());
  const Duration duration = env_.rng.between(60s, 400s);
  targets_.cluster.partition(cut_off_);
  for (const auto& [node, machine] : targets_.machines) {
    if (!cut_off_.contains(node)) {
      targets_.cut_power(node);
      continue;
    }
    if (env_.trace.enabled()) env_.trace.log(node.value, "isolated from peers and coordinator");
    targets_.network.block(node, Network::Direction::ToAgent, duration);
    targets_.network.block(node, Network::Direction::ToCoordinator, duration);
  }
  env_.queue.after(duration, [this] {
    targets_.cluster.partition({});
    for (const NodeId& node : std::exchange(cut_off_, {})) {
      env_.unavailable.erase(node);
      targets_.switch_on(node);
    }
  });
}

/// Temporarily shifts the clock of a node or of the coordinator.
void FaultInjector::jump_clock() {
  std::function<void(Duration)> shift = [this](Duration offset) {
    targets_.coordinator.shift_clock(offset);
  };
  if (env_.rng.percent(70)) {
    shift = [&machine = random_machine()](Duration offset) { machine.shift_clock(offset); };
  }
  const Duration jump = env_.rng.between(-3600s, 3600s);
  shift(jump);
  env_.queue.after(env_.rng.between(1s, 60s), [shift, jump] { shift(-jump); });
}

void FaultInjector::fill_disk(SimMachine& machine) {
  machine.fill_disk(true);
  env_.queue.after(env_.rng.between(1s, 30s), [&machine] { machine.fill_disk(false); });
}

void FaultInjector::slow_disk(SimMachine& machine) {
  machine.slow_disk(true);
  env_.queue.after(env_.rng.between(1s, 40s), [&machine] { machine.slow_disk(false); });
}

/// Sends a teardown and wipe request from another coordinator. The agent must reject it.
void FaultInjector::send_foreign_spec(const NodeId& node) {
  AgentProcess& agent = *targets_.agents.at(node);
  const auto& last = agent.last_assigned();
  // A node that has no cluster yet rightly accepts any authenticated coordinator.
  if (!last || agent.persistent_state() == nullptr || agent.persistent_state()->cluster.empty())
    return;
  protocol::Assign assign = *last;
  if (env_.rng.percent(50)) --assign.term;
  assign.instance = InstanceId("00000000000000ff");
  if (env_.rng.percent(20)) assign.spec.cluster = ClusterId("00000000000c1aff");
  assign.generation += env_.rng.below(100);
  assign.spec.down = true;
  assign.spec.wipe_data = true;
  agent.receive_foreign_spec(assign);
}

}  // namespace skep::sim
