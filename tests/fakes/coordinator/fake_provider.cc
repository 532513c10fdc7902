#include "tests/fakes/coordinator/fake_provider.h"

namespace skep::fakes {

using coordinator::Machine;
using coordinator::ProviderEnvironment;

Result<ProviderEnvironment> FakeProvider::prepare() {
  return ProviderEnvironment{
      .private_subnet = "10.77.0.0/24", .listen = "10.77.0.1", .dial = "10.77.0.1"};
}

Result<Machine> FakeProvider::order(const NodeId& node) {
  if (int& left = failing_[node]; left > 0) {
    --left;
    return Error{Code::Unavailable, "no capacity for " + node.value};
  }
  const auto [slot, inserted] = machines_.try_emplace(node);
  Machine& machine = slot->second;
  if (inserted) {
    ++created_;
    machine.node = node;
    machine.kind = kind;
    machine.private_address = "10.77.0." + std::to_string(10 + machines_.size());
    machine.ssh_address = machine.private_address;
  }
  int& pending_polls = pending_polls_[node];
  machine.running = pending_polls == 0;
  machine.message = pending_polls == 0 ? "" : "guest 100001: SERVICE_SETUP";
  if (pending_polls > 0) --pending_polls;
  return machine;
}

Result<std::vector<Machine>> FakeProvider::describe() {
  std::vector<Machine> all;
  for (const auto& [node, machine] : machines_) all.push_back(machine);
  return all;
}

void FakeProvider::power_off(const NodeId& node) {
  machines_.at(node).running = false;
}

bool FakeProvider::is_running(const NodeId& node) const {
  const auto found = machines_.find(node);
  return found != machines_.end() && found->second.running;
}

}  // namespace skep::fakes
