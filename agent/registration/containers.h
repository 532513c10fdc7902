// Reads what registration needs to know about other containers from Docker's responses.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "agent/clients/json.h"

namespace skep::agent::registration {

struct Binding {
  std::int64_t container_port = 0;
  std::string protocol;  // "tcp", "udp"
  std::string address;   // On the host. Empty for all addresses.
  std::int64_t host_port = 0;
  auto operator<=>(const Binding&) const = default;
};

struct Container {
  std::string id;
  std::string name;
  std::vector<Binding> bindings;  // Sorted, with one for each port and protocol. Never empty.
};

/// What cannot change once a container is created.
struct Metadata {
  std::string image;  // "registry:5000/shop/web:1.2"
  /// The SERVICE_ settings for names, tags and ignoring, without that prefix: "NAME", "80_TAGS".
  /// They may come from the environment, so they must not appear in a message.
  std::map<std::string, std::string> settings{};
};

/// Parses GET /containers/json. Returns the running containers that publish a port which other
/// hosts can reach over IPv4, the oldest first. Skips Skep's own.
std::vector<Container> read_containers(const JsonView& list);

/// Parses GET /containers/ID/json. A label overrides a variable of the same name.
Metadata read_metadata(const JsonView& container);

}  // namespace skep::agent::registration
