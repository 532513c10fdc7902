#include "agent/reconcilers/classic/endpoints/facts.h"

#include "agent/clients/database.h"
#include "agent/clients/docker.h"
#include "agent/clients/probe_container.h"

namespace skep::agent::endpoints {
namespace {

std::set<std::string> local_containers(const protocol::NodeSpec& spec,
                                       const cluster_store::Snapshot& store) {
  std::set<std::string> names;
  for (const auto& [name, address] : fixed_addresses(spec)) names.insert(name);
  for (const cluster_store::Endpoint& endpoint : store.endpoints) {
    if (endpoint.host == spec.self().private_address) names.insert(container_of(endpoint));
  }
  return names;
}

}  // namespace

std::string container_of(const cluster_store::Endpoint& endpoint) {
  return endpoint.name.substr(0, endpoint.name.find('@'));
}

std::map<std::string, std::string> fixed_addresses(const protocol::NodeSpec& spec) {
  const std::string& member = spec.self().overlay_address;
  return {{database::container_name(spec), member},
          {network::probe_container_name(spec.node), network::probe_address(member)}};
}

std::vector<Effect> container_probes(const protocol::NodeSpec& spec,
                                     const cluster_store::Snapshot& store) {
  std::vector<Effect> effects;
  for (const std::string& name : local_containers(spec, store))
    effects.emplace_back(docker::inspect_container(docker::url_encode(name)));
  return effects;
}

Facts read(const protocol::NodeSpec& spec, const cluster_store::Snapshot& store,
           std::span<const EffectResult> results) {
  Facts facts{.store = store, .stopped = {}};
  std::size_t at = 0;
  for (const std::string& name : local_containers(spec, store)) {
    const auto container = docker::read_container(results[at++]);
    if (container && (!*container || !(*container)->running())) facts.stopped.insert(name);
  }
  return facts;
}

}  // namespace skep::agent::endpoints
