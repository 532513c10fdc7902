#include "tests/sim/provider.h"

#include <algorithm>

#include "coordinator/providers/hosts/hosts.h"
#include "protocol/state_file.h"
#include "tests/sim/random_config.h"

namespace skep::sim {

using Described = coordinator::Machine;

bool Playground::own_hosts() const {
  return told_.config().provider == coordinator::ProviderKind::Hosts;
}

Site* Playground::site_of(const NodeId& node) const {
  if (const auto found = sites_.find(node); found != sites_.end()) return found->second.get();
  const auto& nodes = told_.config().nodes;
  const auto named = std::ranges::find(nodes, node, &coordinator::NodeConfig::name);
  const auto there = std::ranges::find_if(sites_, [&](const auto& one) {
    return named != nodes.end() && one.second->address() == named->address;
  });
  return there == sites_.end() ? nullptr : there->second.get();
}

Result<coordinator::Ground> Playground::prepare() {
  if (own_hosts()) return coordinator::HostsProvider(told_.config()).prepare();
  return coordinator::Ground{.private_subnet = "10.77.0.0/24",
                             .listen = "10.77.0.1",
                             .dial = "10.77.0.1",
                             .registry = has_registry_ ? kRegistry : ""};
}

Described Playground::describe(const Site& site) const {
  return {.node = site.node(),
          .kind = "container",
          .running = site.on(),
          .ssh_address = site.address(),
          .ssh_key = "key",
          .host_key = site.host_key(),
          .private_address = site.address()};
}

Result<std::vector<Described>> Playground::describe() {
  if (own_hosts()) return coordinator::HostsProvider(told_.config()).describe();
  if (!last_.empty() && setting_.strikes(Fault::SupplierIsBehind)) return last_;
  std::vector<Described> machines;
  for (const auto& [node, site] : sites_) machines.push_back(describe(*site));
  last_ = machines;
  return machines;
}

Result<Described> Playground::order(const NodeId& node) {
  if (fails()) return Error{Code::Unavailable, "the provider does not answer"};
  // A name that is wrong costs nothing here: there is no such place to put a machine.
  if (!sites_.contains(node)) return Error{Code::Unavailable, "no quota for " + node.value};
  if (setting_.gone.contains(node)) return Error{Code::Unavailable, "it does not start"};
  told_.switch_on(node);
  return describe(*sites_.at(node));
}

Result<void> Playground::reachable(const NodeId& node) {
  const Site* site = site_of(node);
  if (site == nullptr || !site->on() || fails()) {
    return Error{Code::Unavailable, "connection timed out"};
  }
  return {};
}

Result<coordinator::Enrolled> Playground::install(const NodeId& node, const coordinator::Home&) {
  // A host keeps its name: under another one nobody gets this far.
  if (!sites_.contains(node)) return Error{Code::Unavailable, "connection refused"};
  Site& site = *sites_.at(node);
  if (!site.on() || fails()) {
    return Error{Code::Unavailable, "connection reset"};
  }
  site.install(setting_.version);
  told_.installed(node);
  protocol::Kept kept;
  if (const auto text = site.file("/var/lib/skep/state.json")) {
    auto read = protocol::decode_state(*text);
    if (!read) return std::move(read).error();
    kept = *std::move(read);
  }
  return coordinator::Enrolled{
      .agent_key = site.agent_key(), .kept = std::move(kept), .host_key = site.host_key()};
}

}  // namespace skep::sim
