// Reads the `network` section and checks all subnets against each other.

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "common/json.h"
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
    DockerNetwork{"Docker's docker_gwbridge", {.address = 172U << 24U | 18U << 16U, .prefix = 16}}};
/// The default of network.subnet if the usual one is part of network.private.
constexpr const char* kAlternativeOverlay = "172.30.0.0/24";
constexpr const char* kUsePrivateSubnet = "use a private range such as 10.78.0.0/24";

void check_overlap(Diagnostics& errors, const std::optional<ConfiguredSubnet>& first,
                   const std::optional<ConfiguredSubnet>& second) {
  if (!first || !second || !first->subnet.overlaps(second->subnet)) return;
  errors.add(second->location, second->key,
             to_string(second->subnet) + " overlaps " + first->key + " (" +
                 to_string(first->subnet) + "); choose a different subnet");
}

/// A bridge in the private network would take over the host's route to its peers and to SSH.
void check_bridge_subnets(Diagnostics& errors, const Config& config) {
  for (const auto& [key, text] : config.engine.settings) {
    if (key != "bip" && key != "default-address-pools") continue;
    const Json value = parse_json(text).value_or(Json());
    std::vector<std::string> bridges{json_string(value)};
    for (const Json& pool : json_array(value)) bridges.push_back(json_string(pool, "base"));
    const auto named = [](const std::string& name, const std::string& cidr) {
      const auto subnet = parse_cidr(cidr);
      return subnet ? std::optional(ConfiguredSubnet{{}, name, *subnet}) : std::nullopt;
    };
    for (const std::string& cidr : bridges) {
      const auto bridge = named("engine.settings." + key, cidr);
      check_overlap(errors, named("network.private", config.private_subnet), bridge);
      check_overlap(errors, named("network.subnet", config.overlay_subnet), bridge);
    }
  }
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
  section.read_declared(network_settings(config));
  bool public_allowed = false;
  section.read_bool("public_subnet", public_allowed);
  read_subnet(section, "private", public_allowed, config.private_subnet, subnets.private_network);
  read_subnet(section, "subnet", public_allowed, config.overlay_subnet, subnets.overlay);
  if (!subnets.overlay && subnets.private_network &&
      subnets.private_network->subnet.overlaps(*parse_cidr(config.overlay_subnet)))
    config.overlay_subnet = kAlternativeOverlay;
  section.report_unknown_keys();
}

void check_subnets(Diagnostics& errors, const Config& config, const Subnets& subnets) {
  check_overlap(errors, subnets.private_network, subnets.overlay);
  check_overlap(errors, subnets.provider, subnets.overlay);
  check_bridge_subnets(errors, config);
  const auto conflict = std::ranges::find_if(kDockerNetworks, [&](const DockerNetwork& item) {
    return subnets.overlay && item.subnet.overlaps(subnets.overlay->subnet);
  });
  if (conflict != kDockerNetworks.end()) {
    check_overlap(errors, ConfiguredSubnet{.key = conflict->name, .subnet = conflict->subnet},
                  subnets.overlay);
  }
  if (subnets.overlay && subnets.overlay->subnet.prefix > kLongestOverlayPrefix) {
    errors.add(subnets.overlay->location, subnets.overlay->key,
               to_string(subnets.overlay->subnet) + " is too small; use a /24 or larger");
  }
}

}  // namespace skep::coordinator::config
