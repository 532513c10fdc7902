#include "tests/sim/provider.h"

#include <algorithm>

#include "coordinator/providers/hosts/hosts.h"
#include "protocol/state_file.h"
#include "tests/sim/random_config.h"

namespace skep::sim {

using MachineDescription = coordinator::Machine;

bool SimProvider::uses_hosts_provider() const {
  return hooks_.config().provider == coordinator::ProviderKind::Hosts;
}

SimMachine* SimProvider::find_machine(const NodeId& node) const {
  if (const auto found = machines_.find(node); found != machines_.end()) return found->second.get();
  const auto& nodes = hooks_.config().nodes;
  const auto named = std::ranges::find(nodes, node, &coordinator::NodeConfig::name);
  const auto match = std::ranges::find_if(machines_, [&](const auto& entry) {
    return named != nodes.end() && entry.second->address() == named->address;
  });
  return match == machines_.end() ? nullptr : match->second.get();
}

Result<coordinator::ProviderEnvironment> SimProvider::prepare() {
  if (uses_hosts_provider()) return coordinator::HostsProvider(hooks_.config()).prepare();
  return coordinator::ProviderEnvironment{.private_subnet = "10.77.0.0/24",
                                          .listen = "10.77.0.1",
                                          .dial = "10.77.0.1",
                                          .registry = has_registry_ ? kRegistry : ""};
}

MachineDescription SimProvider::describe(const SimMachine& machine) const {
  return {.node = machine.node(),
          .kind = "container",
          .running = machine.is_on(),
          .ssh_address = machine.address(),
          .ssh_key = "key",
          .host_key = machine.host_key(),
          .private_address = machine.address()};
}

Result<std::vector<MachineDescription>> SimProvider::describe() {
  if (uses_hosts_provider()) return coordinator::HostsProvider(hooks_.config()).describe();
  if (!last_.empty() && env_.inject(Fault::ProviderIsStale)) return last_;
  std::vector<MachineDescription> machines;
  for (const auto& [node, machine] : machines_) machines.push_back(describe(*machine));
  last_ = machines;
  return machines;
}

Result<MachineDescription> SimProvider::order(const NodeId& node) {
  if (fails()) return Error{Code::Unavailable, "the provider does not answer"};
  // The set of machines is fixed, so an order for a misspelled name fails.
  if (!machines_.contains(node)) return Error{Code::Unavailable, "no quota for " + node.value};
  if (env_.unavailable.contains(node))
    return Error{Code::Unavailable, "the machine failed to start"};
  hooks_.switch_on(node);
  return describe(*machines_.at(node));
}

Result<void> SimProvider::reachable(const NodeId& node) {
  const SimMachine* machine = find_machine(node);
  if (machine == nullptr || !machine->is_on() || fails()) {
    return Error{Code::Unavailable, "connection timed out"};
  }
  return {};
}

Result<coordinator::EnrollmentResult> SimProvider::install(const NodeId& node,
                                                           const coordinator::AgentEnrollment&) {
  // Installing a host under a different name is not simulated.
  if (!machines_.contains(node)) return Error{Code::Unavailable, "connection refused"};
  SimMachine& machine = *machines_.at(node);
  if (!machine.is_on() || fails()) {
    return Error{Code::Unavailable, "connection reset"};
  }
  machine.install(env_.version);
  hooks_.on_installed(node);
  protocol::PersistentState state;
  if (const auto text = machine.file("/var/lib/skep/state.json")) {
    auto read = protocol::decode_state(*text);
    if (!read) return std::move(read).error();
    state = *std::move(read);
  }
  return coordinator::EnrollmentResult{
      .agent_key = machine.agent_key(), .state = std::move(state), .host_key = machine.host_key()};
}

}  // namespace skep::sim
