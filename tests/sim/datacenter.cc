#include "tests/sim/datacenter.h"

#include <algorithm>

#include "tests/sim/random_config.h"

namespace skep::sim {

using namespace std::chrono_literals;

Datacenter::Datacenter(Environment& env, Network& network, bool always_restarts)
    : cluster(env, /*servers=*/1),  // Each Consul server's configuration overrides this.
      env_(env),
      network_(network),
      always_restarts_(always_restarts),
      kind_(env.rng.percent(50) ? HostKind::Vm : HostKind::Container) {
  cluster.machine_at = [this](const std::string& address) -> const SimMachine* {
    for (const auto& [node, each] : machines_) {
      if (each->is_on() && each->address() == address) return each.get();
    }
    return nullptr;
  };
  cluster.on_swarm_change = [this] {
    for (const auto& [node, each] : machines_) each->emit_swarm_event();
  };
}

SimMachine& Datacenter::machine(const NodeId& node) {
  if (const auto found = machines_.find(node); found != machines_.end()) return *found->second;
  SimMachine::Params params{
      .node = node, .address = machine_address(machines_.size()), .server = false, .kind = kind_};
  if (node == hardware.node_with_used_disk) {
    params.spare = hardware.used_disk;
  } else if (env_.rng.percent(hardware.quirk_percent)) {
    params.quirk = &initial_quirks()[env_.rng.below(initial_quirks().size())];
  }
  SimMachine& added = *(machines_[node] = std::make_unique<SimMachine>(env_, cluster, params));
  added.host().debian_release = hardware.debian_release;
  const auto fail_power = [this, node] { cut_power(node); };
  agents_[node] = std::make_unique<AgentProcess>(env_, network_, added, fail_power);
  added.on_power_failure(fail_power);
  added.on_reboot([this, node] { reboot(node); });
  added.set_listener([&agent = *agents_[node]](const agent::Event& event) { agent.post(event); });
  return added;
}

void Datacenter::create(const NodeId& node) {
  const SimMachine& created = machine(node);
  if (existing_.insert(node).second) env_.trace.log(node.value, "created as " + created.id());
  switch_on(node);
}

void Datacenter::destroy(const NodeId& node) {
  if (existing_.erase(node) == 0) return;
  agents_.at(node)->power_off();
  machine(node).replace_hardware();
  env_.unavailable.erase(node);
  env_.confirmed_off.erase(node);
  ++env_.recorder.changes;
}

void Datacenter::switch_on(const NodeId& node) {
  if (!existing_.contains(node) || machine(node).is_on()) return;
  if (env_.unavailable.contains(node) || env_.confirmed_off.contains(node)) return;
  machine(node).power_on();
  env_.queue.after(env_.rng.between(500ms, 6s), [this, node, boot = machine(node).boot_count()] {
    if (machine(node).boot_count() == boot) agents_.at(node)->start();
  });
}

void Datacenter::switch_all_on() {
  for (const NodeId& node : existing_) switch_on(node);
}

void Datacenter::cut_power(const NodeId& node) {
  if (!machine(node).is_on()) return;
  agents_.at(node)->power_off();
  machine(node).power_off();
  // Some machines restart by themselves. The others wait for a request to the provider.
  if (always_restarts_ || env_.rng.percent(50)) switch_on_later(node);
}

/// systemd accepts the request first, and stops Docker cleanly before the machine goes down.
void Datacenter::reboot(const NodeId& node) {
  env_.queue.after(env_.rng.between(10ms, 2s), [this, node, boot = machine(node).boot_count()] {
    if (machine(node).boot_count() != boot) return;
    agents_.at(node)->power_off();
    (void)machine(node).execute(
        agent::ChangeUnit{.verb = agent::UnitVerb::Stop, .unit = "docker.service"});
    machine(node).power_off();
    switch_on_later(node);
  });
}

void Datacenter::switch_on_later(const NodeId& node) {
  env_.queue.after(env_.rng.between(1s, 40s), [this, node] { switch_on(node); });
}

bool Datacenter::needs_operator() const {
  return std::ranges::any_of(
      existing_, [this](const NodeId& node) { return machines_.at(node)->needs_operator(); });
}

}  // namespace skep::sim
