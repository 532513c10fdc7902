#include "tests/fakes/coordinator/fake_provider.h"

namespace skep::fakes {

using coordinator::Machine;
using coordinator::NodeConfig;
using coordinator::ProviderEnvironment;

Result<ProviderEnvironment> FakeProvider::prepare() {
  return ProviderEnvironment{
      .private_subnet = "10.77.0.0/24", .listen = "10.77.0.1", .dial = "10.77.0.1"};
}

Result<Machine> FakeProvider::order(const NodeConfig& wanted, const std::string& /*approval*/) {
  const NodeId& node = wanted.name;
  if (int& left = failing_[node]; left > 0) {
    --left;
    return Error{Code::Unavailable, "no capacity for " + node.value};
  }
  const auto [slot, inserted] = machines_.try_emplace(node);
  Machine& machine = slot->second;
  if (inserted) {
    ++created_;
    machine.node = node;
    machine.id = std::to_string(created_);
    machine.kind = kind;
    machine.private_address = "10.77.0." + std::to_string(10 + created_);
    machine.ssh_address = machine.private_address;
  }
  int& pending_polls = pending_polls_[node];
  machine.running = pending_polls == 0;
  machine.message = pending_polls == 0 ? "" : "guest 100001: SERVICE_SETUP";
  if (pending_polls > 0) --pending_polls;
  return machine;
}

Result<std::vector<Machine>> FakeProvider::describe(std::span<const NodeConfig> nodes) {
  std::vector<Machine> found;
  for (const NodeConfig& node : nodes) {
    if (exists(node.name)) found.push_back(machines_.at(node.name));
  }
  return found;
}

Result<void> FakeProvider::destroy(const NodeId& node, const std::string& machine_id) {
  if (exists(node) && (machine_id.empty() || machines_.at(node).id == machine_id)) {
    machines_.erase(node);
  }
  return {};
}

Result<coordinator::Inventory> FakeProvider::discover() {
  coordinator::Inventory inventory;
  for (const auto& [node, machine] : machines_) inventory.machines.push_back(machine);
  return inventory;
}

Result<std::string> FakeProvider::approve(const coordinator::NodeConfig& node,
                                          const coordinator::PriceLimit& limit) {
  if (price > limit.amount) return Error{Code::Refused, "it is too expensive"};
  return "approval of " + node.name.value;
}

Result<void> FakeProvider::power_off(const NodeId& node) {
  machines_.at(node).running = false;
  return {};
}

bool FakeProvider::is_running(const NodeId& node) const {
  const auto found = machines_.find(node);
  return found != machines_.end() && found->second.running;
}

}  // namespace skep::fakes
