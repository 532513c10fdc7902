// Observes the kernel's tables that say on which host each overlay address is.

#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/cluster_store.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::forwarding {

/// The overlay's tunnel device, in a network namespace that Docker creates for it.
constexpr const char* kTunnel = "vxlan0";

struct Facts {
  std::string network_namespace;  // Its path.
  std::vector<cluster_store::Endpoint> endpoints;
  std::map<std::string, std::string> macs{};   // The neighbor table: by overlay address.
  std::map<std::string, std::string> hosts{};  // The forwarding database: by MAC address.
};

/// Returns a tool that runs `argv` in the network namespace at `path`.
RunTool in_namespace(const std::string& path, std::vector<std::string> argv,
                     std::string input = {});

std::vector<Effect> probes(const protocol::NodeSpec& spec);
/// Lists both tables, if the namespace exists.
std::vector<Effect> follow_up_probes(const protocol::NodeSpec& spec,
                                     std::span<const EffectResult> results);
/// Returns nullopt if Consul does not answer or no local container is on the overlay. Fails if a
/// tool could not be run.
Result<std::optional<Facts>> read(const protocol::NodeSpec& spec,
                                  std::span<const EffectResult> results);

}  // namespace skep::agent::forwarding
