#include "coordinator/providers/softlayer/type.h"

#include "coordinator/providers/softlayer/config.h"
#include "coordinator/providers/softlayer/softlayer.h"

namespace skep::coordinator {
namespace {

constexpr const char* kSoftLayerStarter = R"(
## Order virtual servers ("guests") from SoftLayer (IBM Cloud classic). This costs money.
## `skep up` shows the price and asks before it orders; `skep cancel` stops the billing.
provider: softlayer

## The nodes' host names. Use an odd number: the cluster serves only while a majority is up.
## A node can override the guest settings below, as in {name: sw3, datacenter: mon01, cores: 8}.
nodes: [sw1, sw2, sw3]

softlayer:
  ## A file with the lines "username = ..." and "api_key = ...", as slcli writes it.
  ## Alternatives: {environment: true} or {command: [pass, show, softlayer]}.
  credentials: {file: ~/.softlayer}
  domain: example.com
  datacenter: tor01
#   os: CENTOS_LATEST              # or set `image` to a template's global identifier
#   cores: 1                       # or replace cores and memory with `flavor: B1_1X2X25`
#   memory: 1GiB
#   boot_disk: 25GB
#   disks: [25GB]                  # additional disks; Skep formats one of them
#   storage: san                   # or local
#   nic_mbps: 100
#   billing: hourly                # or monthly
#   private_only: false            # true orders guests without a public address
#   tags: []
#   ssh_over: private              # or public, which needs `trust_first_use: true`
#   endpoint: public               # the API endpoint: public, private or a URL
  ## Examples of settings that have no default:
#   private_vlan: 7654321          # the VLAN's ID, not its number
#   public_vlan: 1234567           # needs private_vlan
#   ssh_key: ~/.ssh/id_ed25519.pub # without this, Skep generates a key pair
#   user_data: cloud.yaml          # a cloud-init file
#   post_install: https://example.com/script
#   proxy: http://proxy.example.com:3128
#   ca: /etc/ssl/company-ca.pem
#   extra: {dedicatedAccountHostOnlyFlag: true}

# network:
#   subnet: 172.30.0.0/24          # Docker overlay network for replication traffic

## The nodes need a registry to pull Skep's images from. Run `packaging/images/serve ADDRESS:PORT`
## on a machine that they can reach, and add the settings that it prints to this file.
)";

constexpr const char* kXfs =
    "#   file_system: xfs               # the default is btrfs unless `os` is Enterprise Linux\n";

class SoftLayerType : public ProviderType {
 public:
  std::string name() const override { return "softlayer"; }
  std::string summary() const override { return "ordered from IBM Cloud classic"; }
  ProviderCapabilities capabilities() const override { return {.billed = true}; }
  config::Starter starter() const override {
    return {.text = kSoftLayerStarter,
            .edit_hint = "Edit it to add your credentials, domain and datacenter.",
            .file_system = kXfs};
  }

  void read_section(config::Section& top, Config& config,
                    config::Subnets& /*subnets*/) const override {
    config::read_softlayer(top.section(name()), config);
  }

  void read_node(config::Section& entry, const Config& config, NodeConfig& node) const override {
    guest_shape(node) = softlayer_config(config).shape;
    config::read_guest(entry, guest_shape(node));
  }

  std::string os_without_btrfs(const Config& config) const override {
    for (const NodeConfig& node : config.nodes) {
      for (const char* family : {"CENTOS", "REDHAT", "ROCKY", "ALMA"}) {
        if (guest_shape(node).os.starts_with(family)) return guest_shape(node).os;
      }
    }
    return "";
  }

  void finish(config::Diagnostics& errors, Config& config,
              const config::Subnets& subnets) const override {
    config::check_softlayer(errors, config);
    // SoftLayer's private network is all of 10.0.0.0/8, so keep the overlay outside it.
    if (!subnets.private_network) config.private_subnet = "10.0.0.0/8";
    if (!subnets.overlay) config.overlay_subnet = "172.30.0.0/24";
  }

  std::vector<std::string*> paths(Config& config) const override {
    SoftLayerConfig& settings = softlayer_config(config);
    return {&settings.credentials.file, &settings.ssh_key, &settings.user_data, &settings.ca};
  }

  Result<std::unique_ptr<Provider>> create(const ProviderContext& context) const override {
    auto ledger = context.open_ledger();
    if (!ledger) return std::move(ledger).error();
    return std::unique_ptr<Provider>(std::make_unique<SoftLayerProvider>(
        context.config, std::move(*ledger), context.state_directory));
  }
};

}  // namespace

const ProviderType& softlayer_type() {
  static const SoftLayerType kType{};
  return kType;
}

}  // namespace skep::coordinator
