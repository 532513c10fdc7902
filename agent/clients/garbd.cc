#include "agent/clients/garbd.h"

#include <utility>

#include "common/strings.h"

namespace skep::agent::garbd {

std::string config_fingerprint(const protocol::NodeSpec& spec) {
  return docker::fingerprint(spec.galera.image + "\n" + spec.galera.cluster_name + "\n" +
                             spec.network.name + "\n");
}

docker::ContainerSpec container(const protocol::NodeSpec& spec) {
  // The list includes this node, so it is never empty, which would bootstrap a cluster.
  std::vector<std::string> peers;
  for (const protocol::Peer& peer : spec.peers) peers.push_back(peer.overlay_address + ":4567");
  const std::string directory(kWorkDirectory);
  return {.image = spec.galera.image,
          .entrypoint = {std::string(kProgram)},
          .command = {"--group", spec.galera.cluster_name, "--name", spec.node.value, "--address",
                      "gcomm://" + join(peers, ","), "--workdir", directory, "--options",
                      "pc.recovery=true"},
          .mounts = {{.source = directory, .target = directory}},
          .network = spec.network.name,
          .address = spec.self().overlay_address,
          .labels = {{std::string(docker::kConfigLabel), config_fingerprint(spec)}}};
}

ViewMembers parse_incoming_addresses(std::string_view text) {
  ViewMembers members;
  if (text.empty()) return members;
  // The extra separator keeps an empty entry at the end.
  for (std::string& address : split(std::string(text) + ",", ',')) {
    if (!address.empty()) {
      members.addresses.push_back(std::move(address));
      continue;
    }
    ++members.arbitrators;
    if (members.addresses.empty()) ++members.first_data_index;
  }
  return members;
}

}  // namespace skep::agent::garbd
