#include "agent/clients/garbd.h"

#include <utility>

#include "agent/clients/galera_tls.h"
#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::agent::garbd {

std::string config_fingerprint(const protocol::NodeSpec& spec, const std::string& revision) {
  return docker::fingerprint(spec.galera.image + "\n" + spec.galera.cluster_name + "\n" +
                             spec.network.name + "\n" + revision +
                             join(protocol::membership_timers(spec.galera.settings), ";") +
                             protocol::segment_option(spec.galera));
}

docker::ContainerSpec container(const protocol::NodeSpec& spec, const std::string& revision) {
  // The list includes this node, so it is never empty, which would bootstrap a cluster.
  std::vector<std::string> peers;
  for (const protocol::Peer& peer : spec.peers) peers.push_back(peer.overlay_address + ":4567");
  std::vector<std::string> options = database::tls_provider_options(spec.tls);
  options.emplace_back("pc.recovery=true");
  for (const std::string& timer : protocol::membership_timers(spec.galera.settings))
    options.push_back(timer);
  if (spec.galera.segment != 0) options.push_back(protocol::segment_option(spec.galera));
  const std::string directory(kWorkDirectory);
  return {
      .image = spec.galera.image,
      .entrypoint = {std::string(kProgram)},
      .command = {"--group", spec.galera.cluster_name, "--name", spec.node.value, "--address",
                  "gcomm://" + join(peers, ","), "--workdir", directory, "--options",
                  join(options, ";")},
      .mounts = database::with_tls_mounts(spec.tls, {{.source = directory, .target = directory}}),
      .network = spec.network.name,
      .address = spec.self().overlay_address,
      .labels = {{std::string(docker::kConfigLabel), config_fingerprint(spec, revision)}},
      .user = kDatabaseUser};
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
