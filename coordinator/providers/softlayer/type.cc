#include "coordinator/providers/softlayer/type.h"

#include "coordinator/providers/softlayer/config.h"
#include "coordinator/providers/softlayer/credentials.h"
#include "coordinator/providers/softlayer/operating_system.h"
#include "coordinator/providers/softlayer/softlayer.h"

namespace skep::coordinator {
namespace {

constexpr const char* kSoftLayerStarter = R"(
## Order virtual servers ("guests") from SoftLayer (IBM Cloud classic). This costs money.
## `skep up` shows the price and asks before it orders; `skep machine cancel` stops the billing.
provider: softlayer

## The nodes' host names. Use an odd number: the cluster serves only while a majority is up.
## A node can override the guest settings below, as in {name: sw3, datacenter: mon01, cores: 8}.
nodes: [sw1, sw2, sw3]
)";

class SoftLayerType : public ProviderType {
 public:
  std::string name() const override { return "softlayer"; }
  std::string summary() const override { return "ordered from IBM Cloud classic"; }
  ProviderCapabilities capabilities() const override { return {.billed = true}; }
  config::Starter starter() const override {
    return {.text = kSoftLayerStarter,
            .edit_hint = "Edit it to add your credentials, domain and datacenter."};
  }

  config::Settings settings(Config& config) const override {
    SoftLayerConfig& section = softlayer_config(config);
    const config::Settings inherited = config::guest_settings(section.shape);
    config::Settings all = config::softlayer_settings(section);
    config::append(all, inherited);
    for (NodeConfig& node : config.nodes) {
      // A node's settings are listed only where they differ from the section's.
      const config::Settings own = config::guest_settings(guest_shape(node));
      for (std::size_t i = 0; i < own.size(); ++i) {
        if (config::shown_value(own[i]) != config::shown_value(inherited[i]))
          config::append(all, {own[i]}, node.name.value);
      }
    }
    return all;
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
      const GuestShape& shape = guest_shape(node);
      if (softlayer::is_enterprise_linux(shape))
        return shape.os.empty() ? "Enterprise Linux" : shape.os;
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
    SoftLayerConfig& section = softlayer_config(config);
    return {&section.credentials.file, &section.ssh_key, &section.user_data, &section.ca};
  }

  std::vector<std::string> service_files(const Config& config) const override {
    const SoftLayerConfig& settings = softlayer_config(config);
    std::vector<std::string> files{settings.user_data, settings.ca};
    std::erase(files, "");
    if (!settings.ssh_key.empty()) {
      const std::string private_key = softlayer::private_key_of(settings.ssh_key);
      files.insert(files.end(), {private_key, private_key + ".pub"});
    }
    return files;
  }

  std::string ssh_key_file(const Config& config) const override {
    return softlayer::private_key_of(softlayer_config(config).ssh_key);
  }

  Result<Secret> read_credential(const Config& config) const override {
    ASSIGN_OR_RETURN(const auto credentials,
                     softlayer::load_credentials(softlayer_config(config).credentials));
    return softlayer::format_credentials(credentials);
  }

  void use_credential_file(Config& config, const std::string& path) const override {
    softlayer_config(config).credentials = {.file = path};
  }

  Result<std::unique_ptr<Provider>> create(const ProviderContext& context) const override {
    ASSIGN_OR_RETURN(auto ledger, context.open_ledger());
    return std::unique_ptr<Provider>(std::make_unique<SoftLayerProvider>(
        context.config, std::move(ledger), context.state_directory));
  }
};

}  // namespace

const ProviderType& softlayer_type() {
  static const SoftLayerType kType{};
  return kType;
}

}  // namespace skep::coordinator
