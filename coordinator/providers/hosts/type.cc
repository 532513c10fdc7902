#include "coordinator/providers/hosts/type.h"

#include "coordinator/providers/hosts/config.h"
#include "coordinator/providers/hosts/hosts.h"
#include "coordinator/providers/settings.h"

namespace skep::coordinator {
namespace {

constexpr const char* kHostsStarter = R"(
## Use existing machines. Each needs SSH access and an empty disk, which Skep will format.
provider: hosts

## Replace these with your machines. Use an odd number: the cluster serves only while a majority
## is up. Every node accepts the optional keys shown for sw1.
nodes:
  - name: sw1
    address: 10.0.8.11             # IP address or DNS name for SSH
#     private_address: 10.0.8.11   # needed if `address` is not in network.private
#     user: root                   # any other user needs sudo without a password
#     port: 22
#     key: ~/.ssh/id_ed25519       # example; by default ssh-agent and ssh's usual keys
#     disk: /dev/vdb               # example; by default the only empty disk
  - name: sw2
    address: 10.0.8.12
  - name: sw3
    address: 10.0.8.13

## To take the machines from OpenTofu, Terraform or a script instead, replace `nodes` with:
##
##   hosts_from: {command: [tofu, output, -json], key: ~/.ssh/id_ed25519}
)";

class HostsType : public ProviderType {
 public:
  std::string name() const override { return "hosts"; }
  std::string summary() const override { return "your existing servers"; }
  ProviderCapabilities capabilities() const override { return {.manages_machines = false}; }
  config::Starter starter() const override {
    return {.text = kHostsStarter,
            .edit_hint = "Edit it to add the addresses of your hosts, or `hosts_from`.",
            .initial = {{"network.private", "10.0.8.0/24"}}};
  }

  config::Settings settings(Config& config) const override {
    return config::hosts_from_settings(settings_as<HostsFrom>(config.provider_settings));
  }

  void read_section(config::Section& top, Config& config,
                    config::Subnets& /*subnets*/) const override {
    config::read_hosts_from(top, config);
  }

  void read_node(config::Section& entry, const Config& /*config*/,
                 NodeConfig& node) const override {
    config::read_host(entry, node);
  }

  void finish(config::Diagnostics& errors, Config& config,
              const config::Subnets& subnets) const override {
    config::check_hosts(errors, config, subnets);
  }

  Result<std::unique_ptr<Provider>> create(const ProviderContext& context) const override {
    return std::unique_ptr<Provider>(
        std::make_unique<HostsProvider>(context.config, context.state_directory));
  }
};

}  // namespace

const ProviderType& hosts_type() {
  static const HostsType kType{};
  return kType;
}

}  // namespace skep::coordinator
