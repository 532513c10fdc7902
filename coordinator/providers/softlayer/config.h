// The `softlayer` section of skep.yaml. SoftLayer calls a virtual server a guest.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/units.h"
#include "coordinator/config/listen_address.h"
#include "coordinator/config/readers.h"
#include "coordinator/providers/settings.h"

namespace skep::coordinator {

/// The specification of one guest. A node inherits the section's values and can override them.
struct GuestShape {
  std::string datacenter;
  std::string flavor;  // Such as "B1_1X2X25". If set, it replaces `cores` and `memory`.
  std::uint32_t cores = 2;
  Bytes memory = gib(4);
  std::string os;     // A reference code. If this and `image` are empty, see choose_os().
  std::string image;  // The global identifier of an image template. If set, it replaces `os`.
  bool local_disks = false;
  std::uint32_t boot_disk_gb = 25;
  std::vector<std::uint32_t> disks_gb{100};  // Additional disks, starting at device 2.
  std::uint32_t nic_mbps = 1000;
  bool hourly = true;
  bool private_only = false;
  std::uint64_t public_vlan = 0;  // The VLAN's ID, not its number. 0 lets SoftLayer choose.
  std::uint64_t private_vlan = 0;
  std::map<std::string, int> lines;  // The line of each key in skep.yaml.

  bool needs_default_os() const { return os.empty() && image.empty(); }
  /// Compares everything except `lines`. Equal shapes have the same price.
  bool same_as(const GuestShape& other) const;
};

/// Where to get the API credentials. Exactly one member is set.
struct CredentialSource {
  std::string file;                  // A file in slcli's format.
  std::vector<std::string> command;  // A command that prints that format.
  bool environment = false;          // Read SL_USERNAME and SL_API_KEY.
};

/// Whether guests are ordered into a placement group. Auto does without if the account cannot.
enum class PlacementPolicy : std::uint8_t { Auto, Required, Off };

struct SoftLayerConfig {
  GuestShape shape;
  std::string domain;
  CredentialSource credentials;
  std::string endpoint = "public";  // Or "private", or a URL that ends in /rest/v3.1/.
  std::string token_endpoint;       // The IAM URL. If empty, the public one is used.
  std::string proxy;
  std::string ca;         // The path of a CA bundle. If empty, the system's is used.
  std::string ssh_key;    // The path of a public key. If empty, Skep generates a key pair.
  std::string user_data;  // The path of a cloud-init file.
  /// The URL of a script that SoftLayer fetches for each new guest after provisioning it.
  std::string post_install;
  std::string ssh_key_label;  // For a key that Skep adds to the account. Default: "skep CLUSTER".
  std::vector<std::string> tags;
  PlacementPolicy placement = PlacementPolicy::Auto;
  bool ssh_over_public = false;
  bool trust_first_use = false;  // Accept an unverified host key on the public network.
  /// A TCP server that answers only if the private network is reachable. IBM's instructions for the
  /// VPN test it with this name server. Unset if the check is off.
  std::optional<ListenAddress> route_check = ListenAddress{"10.0.80.11", 53};
  std::map<std::string, std::string> extra;  // Additional order properties, as JSON text.
  /// The line of each key in skep.yaml.
  std::map<std::string, int> lines;
};

/// Returns the section's settings in a Config. They are const if `config` is.
auto& softlayer_config(auto& config) {
  return settings_as<SoftLayerConfig>(config.provider_settings);
}

/// Returns the guest to order for a NodeConfig. It is const if `node` is.
auto& guest_shape(auto& node) {
  return settings_as<GuestShape>(node.provider_settings);
}

namespace config {

Settings softlayer_settings(SoftLayerConfig& settings);
/// The keys of the section that a node can override.
Settings guest_settings(GuestShape& shape);

void read_softlayer(Section section, Config& config);
/// Reads a guest's settings from the section or from one node. Absent ones keep their value.
void read_guest(Section& section, GuestShape& shape);
/// Reports missing and conflicting settings.
void check_softlayer(Diagnostics& errors, const Config& config);

}  // namespace config
}  // namespace skep::coordinator
