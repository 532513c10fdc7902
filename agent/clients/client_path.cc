#include "agent/clients/client_path.h"

#include "agent/clients/probe_container.h"

namespace skep::agent {

ClientPath client_path(const protocol::NodeSpec& spec, const protocol::Peer& member) {
  if (!member.published) return overlay_path(spec, member);
  return {member.private_address, member.client_port, spec.self().private_address};
}

ClientPath overlay_path(const protocol::NodeSpec& spec, const protocol::Peer& member) {
  return {member.overlay_address, protocol::kOverlayClientPort,
          network::probe_address(spec.self().overlay_address),
          network::probe_container_name(spec.node)};
}

}  // namespace skep::agent
