// How clients reach a member: at its published port, or else on the overlay network.

#pragma once

#include <cstdint>
#include <string>

#include "protocol/spec/node_spec.h"

namespace skep::agent {

struct ClientPath {
  std::string address;
  std::uint16_t port = 0;
  std::string source_address;    // This node's own address on the same network.
  std::string from_container{};  // The container that has that address. Empty for the host.
};

/// Returns the path from the node of `spec` to `member`.
ClientPath client_path(const protocol::NodeSpec& spec, const protocol::Peer& member);

/// Returns the path over the overlay network, which also exists if the port is published.
ClientPath overlay_path(const protocol::NodeSpec& spec, const protocol::Peer& member);

}  // namespace skep::agent
