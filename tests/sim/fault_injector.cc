#include "tests/sim/fault_injector.h"

#include <iterator>
#include <utility>

namespace skep::sim {

using namespace std::chrono_literals;

void Faults::plan() {
  const auto cut_way = [this](Network::Way way) {
    // Not both among the arguments: compilers differ in which they draw first.
    const Duration lasts = setting_.chance.between(1s, 30s);
    world_.network.block(any_node(), way, lasts);
  };
  strike(Fault::AgentKilled, [this] { world_.agents.at(any_node())->kill(); });
  strike(Fault::CoordinatorKilled, [this] { world_.coordinator.kill(); });
  strike(Fault::CoordinatorPowerCut, [this] { world_.coordinator.cut_power(); });
  strike(Fault::LedgerDiskFull, [this] {
    world_.coordinator.fill_disk(true);
    setting_.queue.after(setting_.chance.between(1s, 30s),
                         [this] { world_.coordinator.fill_disk(false); });
  });
  strike(Fault::Interrupted, [this] { world_.coordinator.interrupt(); });
  strike(Fault::PowerCut, [this] { world_.cut_power(any_node()); });
  strike(Fault::AllPowerCut, [this] {
    for (const auto& [node, site] : world_.sites) world_.cut_power(node);
  });
  strike(Fault::ConnectionCut, [this] { world_.network.cut(any_node()); });
  strike(Fault::WayToAgentCut, [=] { cut_way(Network::Way::ToAgent); });
  strike(Fault::WayToCoordinatorCut, [=] { cut_way(Network::Way::ToCoordinator); });
  strike(Fault::MembersParted, [this] { part_members(); });
  strike(Fault::LeftBehind, [this] { leave_behind(); });
  strike(Fault::MachinesGone, [this] { lose_machines(); });
  strike(Fault::ClockJumps, [this] { jump_clock(); });
  strike(Fault::DiskFull, [this] { fill_disk(any_site()); });
  strike(Fault::StrangerSpeaks, [this] { let_a_stranger_speak(any_node()); });
  strike(Fault::SettingsChanged, [this] { world_.coordinator.change_settings(); });
  strike(Fault::DiskSlow, [this] { slow_disk(any_site()); });
  strike(Fault::EngineHangs, [this] { any_site().hang_engine(); });
  strike(Fault::WrongNodeNamed, [this] { world_.coordinator.name_wrongly(any_node()); });
  strike(Fault::NodeTakenOut, [this] { world_.coordinator.take_out(any_node()); });
  strike(Fault::SkepUpgraded,
         [this] { setting_.version = setting_.version == "0.1.0" ? "0.1.1" : "0.1.0"; });
  strike(Fault::SecondOperator, [this] { world_.coordinator.run_the_contrary(); });
  strike(Fault::LedgerRestored, [this] { world_.coordinator.restore_backup(); });
  strike(Fault::LedgerLost, [this] { world_.coordinator.lose_ledger(); });
  strike(Fault::EditedByHand, [this] { any_site().edit_by_hand(); });
}

void Faults::strike(Fault fault, std::function<void()> deed) {
  const Duration mean(static_cast<Duration::rep>(setting_.weather.rate(fault)));
  if (mean.count() == 0) return;
  setting_.queue.after(setting_.chance.between(mean / 4, 2 * mean),
                       [this, fault, deed = std::move(deed)] {
                         if (!setting_.storms()) return;
                         if (setting_.is_early()) return strike(fault, deed);
                         ++setting_.tally.faults[std::string(name(fault))];
                         deed();
                         strike(fault, deed);
                       });
}

NodeId Faults::any_node() {
  const auto index = static_cast<std::ptrdiff_t>(setting_.chance.below(world_.sites.size()));
  return std::next(world_.sites.begin(), index)->first;
}

void Faults::part_members() {
  if (!world_.cluster.links.whole()) return;
  std::set<NodeId> apart{any_node()};
  if (setting_.chance.percent(30)) apart.insert(any_node());
  if (setting_.trace.on()) {
    for (const NodeId& node : apart) setting_.trace.say(node.value, "is parted from the others");
  }
  world_.cluster.part(std::move(apart));
  setting_.queue.after(setting_.chance.between(1s, 40s), [this] {
    if (setting_.trace.on()) setting_.trace.say("links", "are whole again");
    world_.cluster.part({});
  });
}

void Faults::leave_behind() {
  if (!world_.cluster.links.whole()) return;
  const NodeId left = any_node();
  if (setting_.trace.on()) setting_.trace.say(left.value, "is parted, to be left behind");
  world_.cluster.part({left});
  setting_.queue.after(setting_.chance.between(8s, 20s), [this, left] {
    if (setting_.trace.on()) setting_.trace.say(left.value, "is back, and the others end");
    for (const auto& [node, site] : world_.sites) {
      if (node != left) world_.cluster.galera.end(node);
    }
    world_.cluster.part({});
  });
}

/// Somebody must decide whether the others go on without them.
void Faults::lose_machines() {
  if (!setting_.gone.empty() || world_.cluster.galera.told().empty()) return;
  const std::size_t count = 1 + setting_.chance.below(world_.sites.size() - 1);
  if (setting_.chance.percent(40)) return cut_machines_off(count);
  while (setting_.gone.size() < count) setting_.gone.insert(any_node());
  const bool others_run_on = setting_.chance.percent(30);
  for (const auto& [node, site] : world_.sites) {
    if (!others_run_on || setting_.gone.contains(node)) world_.cut_power(node);
  }
  for (const NodeId& node : setting_.gone) {
    if (setting_.trace.on()) setting_.trace.say(node.value, "does not come back");
    setting_.queue.after(setting_.chance.between(60s, 400s), [this, node] {
      setting_.gone.erase(node);
      world_.switch_on(node);
    });
  }
}

/// They run on, and may serve among themselves.
void Faults::cut_machines_off(std::size_t count) {
  if (!cut_off_.empty() || !world_.cluster.links.whole()) return;
  while (cut_off_.size() < count) cut_off_.insert(any_node());
  const Duration lasts = setting_.chance.between(60s, 400s);
  world_.cluster.part(cut_off_);
  for (const auto& [node, site] : world_.sites) {
    if (!cut_off_.contains(node)) {
      world_.cut_power(node);
      continue;
    }
    if (setting_.trace.on()) setting_.trace.say(node.value, "is cut off from everybody");
    world_.network.block(node, Network::Way::ToAgent, lasts);
    world_.network.block(node, Network::Way::ToCoordinator, lasts);
  }
  setting_.queue.after(lasts, [this] {
    world_.cluster.part({});
    for (const NodeId& node : std::exchange(cut_off_, {})) {
      setting_.gone.erase(node);
      world_.switch_on(node);
    }
  });
}

/// Of a node, or of the computer on which commands run.
void Faults::jump_clock() {
  std::function<void(Duration)> shift = [this](Duration by) { world_.coordinator.shift_clock(by); };
  if (setting_.chance.percent(70)) {
    shift = [&site = any_site()](Duration by) { site.shift_clock(by); };
  }
  const Duration jump = setting_.chance.between(-3600s, 3600s);
  shift(jump);
  setting_.queue.after(setting_.chance.between(1s, 60s), [shift, jump] { shift(-jump); });
}

void Faults::fill_disk(Site& site) {
  site.fill_disk(true);
  setting_.queue.after(setting_.chance.between(1s, 30s), [&site] { site.fill_disk(false); });
}

void Faults::slow_disk(Site& site) {
  site.slow_disk(true);
  setting_.queue.after(setting_.chance.between(1s, 40s), [&site] { site.slow_disk(false); });
}

/// Another copy of the ledger, or an older one, wants the node's layers off and its data gone.
void Faults::let_a_stranger_speak(const NodeId& node) {
  AgentLife& agent = *world_.agents.at(node);
  const auto& last = agent.last_assigned();
  // A node that belongs to nobody yet obeys whoever its installer let in.
  if (!last || agent.kept() == nullptr || agent.kept()->cluster.empty()) return;
  protocol::Assign assign = *last;
  if (setting_.chance.percent(50)) --assign.term;
  assign.instance = InstanceId("00000000000000ff");
  if (setting_.chance.percent(20)) assign.spec.cluster = ClusterId("00000000000c1aff");
  assign.goal += setting_.chance.below(100);
  assign.spec.down = true;
  assign.spec.wipe_data = true;
  agent.hear_stranger(assign);
}

}  // namespace skep::sim
