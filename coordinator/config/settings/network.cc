// Declares the section `network`.

#include "common/ipv4.h"
#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {
namespace {

/// Config does not keep network.public_subnet, which only permits this.
bool uses_public_subnet(const Config& config) {
  for (const std::string& text : {config.private_subnet, config.overlay_subnet}) {
    if (const auto subnet = parse_cidr(text); subnet && !is_private(*subnet)) return true;
  }
  return false;
}

}  // namespace

Settings network_settings(Config& config) {
  return {
      {.key = "network",
       .type = Type::Section,
       .description = "The networks between the nodes.",
       .starter = "The networks between the nodes."},
      {.key = "network.private",
       .type = Type::Subnet,
       .shown = config.private_subnet,
       .description =
           "The subnet in which the nodes reach each other. Required with the `hosts` provider.",
       .examples = {"10.0.8.0/24"},
       .starter = config.capabilities.manages_machines
                      ? nullptr
                      : "the subnet in which the nodes reach each other"},
      {.key = "network.subnet",
       .type = Type::Subnet,
       .shown = config.overlay_subnet,
       .apply = ApplyBy::StoppedCluster,
       .description =
           "The Docker overlay network that carries replication traffic, a /24 or larger. It "
           "must not overlap Docker's own networks, 172.17.0.0/16 and 172.18.0.0/16.",
       .computed_default =
           "10.78.0.0/24, or 172.30.0.0/24 if that is part of the private network, as it is in a "
           "cloud that uses all of 10.0.0.0/8",
       .examples = {"172.30.0.0/24", "10.78.0.0/24"},
       .starter = "Docker overlay network for replication traffic"},
      {.key = "network.firewall",
       .type = Type::Flag,
       .member = &config.firewall,
       .description =
           "Whether Skep opens its ports to nodes and clients in each host's firewall, and "
           "closes them to everybody else."},
      {.key = "network.mtu",
       .type = Type::Number,
       .range = {576, 9216},
       .member = &config.mtu,
       .apply = ApplyBy::StoppedCluster,
       .description =
           "The largest packet, in bytes, that passes between the hosts. The overlay network "
           "uses 50 less.",
       .computed_default = "the smallest MTU of the hosts' private interfaces, up to 1500"},
      {.key = "network.public_subnet",
       .type = Type::Flag,
       .shown = flag_text(uses_public_subnet(config)),
       .description = "If `true`, `private` and `subnet` may be public address ranges.",
       .starter = "true allows public address ranges"},
      {.key = "network.probe_image",
       .type = Type::Image,
       .member = &config.probe_image,
       .apply = ApplyBy::RestartProbe,
       .description = "The image that tests the overlay network."},
  };
}

}  // namespace skep::coordinator::config
