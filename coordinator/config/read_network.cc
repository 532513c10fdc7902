// Reads the `network` section and checks all subnets against each other.

#include <algorithm>
#include <array>

#include "coordinator/config/limits.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

struct DockerNetwork {
  const char* name;
  Subnet subnet;
};
/// The subnets that Docker allocates from its default pools on every node.
constexpr std::array kDockerNetworks{
    DockerNetwork{"Docker's default bridge", {.address = 172U << 24U | 17U << 16U, .prefix = 16}},
    DockerNetwork{"Docker's docker_gwbridge", {.address = 172U << 24U | 18U << 16U, .prefix = 16}},
    DockerNetwork{"Docker's ingress network", {.address = 10U << 24U, .prefix = 24}}};
constexpr const char* kUsePrivateSubnet = "use a private range such as 10.78.0.0/24";

void check_overlap(Diagnostics& errors, const std::optional<ConfiguredSubnet>& first,
                   const std::optional<ConfiguredSubnet>& second) {
  if (!first || !second || !first->subnet.overlaps(second->subnet)) return;
  errors.add(second->location, second->key,
             to_string(second->subnet) + " overlaps " + first->key + " (" +
                 to_string(first->subnet) + "); choose a different subnet");
}

}  // namespace

void read_subnet(Section& section, const std::string& key, bool public_allowed, std::string& out,
                 std::optional<ConfiguredSubnet>& configured) {
  const Tree* value = section.find(key);
  std::string text;
  if (value == nullptr || !section.read_scalar(*value, section.full_key(key), text)) return;
  const auto subnet = parse_subnet(text);
  if (!subnet) {
    section.add_error(*value, key, subnet.error().message);
    return;
  }
  if (is_unusable(*subnet)) {
    section.add_error(*value, key, text + " is a reserved range; " + kUsePrivateSubnet);
    return;
  }
  if (!is_private(*subnet) && !public_allowed) {
    section.add_error(
        *value, key,
        text + " is a public range; " + kUsePrivateSubnet +
            (section.full_key("") == "network" ? ", or set `public_subnet: true`" : ""));
    return;
  }
  out = text;
  configured = ConfiguredSubnet{
      .location = value->location, .key = section.full_key(key), .subnet = *subnet};
}

void read_network(Section section, Config& config, Subnets& subnets) {
  bool public_allowed = false;
  section.read_bool("public_subnet", public_allowed);
  read_subnet(section, "private", public_allowed, config.private_subnet, subnets.private_network);
  read_subnet(section, "subnet", public_allowed, config.overlay_subnet, subnets.overlay);
  section.read_string("probe_image", config.probe_image);
  section.report_unknown_keys();
}

void check_subnets(Diagnostics& errors, const Config& config, const Subnets& subnets) {
  check_overlap(errors, subnets.private_network, subnets.overlay);
  check_overlap(errors, subnets.provider, subnets.overlay);
  const auto conflict = std::ranges::find_if(kDockerNetworks, [&](const DockerNetwork& item) {
    return subnets.overlay && item.subnet.overlaps(subnets.overlay->subnet);
  });
  if (conflict != kDockerNetworks.end()) {
    check_overlap(errors, ConfiguredSubnet{.key = conflict->name, .subnet = conflict->subnet},
                  subnets.overlay);
  }
  const std::uint64_t needed = kFirstOverlayHost + kOverlayProbeOffset + config.nodes.size() + 1;
  if (subnets.overlay && subnets.overlay->subnet.size() < needed) {
    errors.add(subnets.overlay->location, subnets.overlay->key,
               to_string(subnets.overlay->subnet) + " is too small for " +
                   std::to_string(config.nodes.size()) + " nodes; use a /24");
  }
}

}  // namespace skep::coordinator::config
