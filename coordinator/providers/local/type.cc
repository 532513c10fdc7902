#include "coordinator/providers/local/type.h"

#include <algorithm>

#include "common/strings.h"
#include "coordinator/providers/local/config.h"
#include "coordinator/providers/local/local.h"
#include "coordinator/providers/local/package_server.h"
#include "coordinator/providers/local/supervise.h"
#include "coordinator/providers/settings.h"

namespace skep::coordinator {
namespace {

constexpr const char* kLocalStarter = R"(
## Create the machines on this computer. For existing machines, see `skep init --provider hosts`.
provider: local

## The nodes' host names. Use an odd number: the cluster serves only while a majority is up.
nodes: [sw1, sw2, sw3]
)";

/// Checks local.system. Any but the default implies containers.
void apply_system(config::Section& section, protocol::SwarmKind swarm, LocalConfig& settings) {
  const bool lacks_classic_engine =
      settings.system == "debian12" || settings.system == "debian13" || settings.system == "sid";
  if (swarm == protocol::SwarmKind::Classic && lacks_classic_engine) {
    section.add_error(*section.find("system"), "system",
                      settings.system + " has no Docker for `swarm: classic`; use debian11");
    return;
  }
  if (settings.system == local::kDefaultSystem) return;
  if (!local::is_custom_system(settings.system) &&
      std::ranges::count(local::kBuiltSystems, settings.system) == 0) {
    section.add_error(
        *section.find("system"), "system",
        "must be debian11, debian12, debian13, sid, el or the absolute path of a directory");
  } else if (settings.machines == MachineKind::Vm) {
    section.add_error(*section.find("machines"), "machines",
                      "virtual machines can only run debian12, not " + settings.system);
  }
  settings.machines = MachineKind::Container;
}

class LocalType : public ProviderType {
 public:
  std::string name() const override { return "local"; }
  std::string summary() const override { return "created on this computer; the default"; }
  ProviderCapabilities capabilities() const override { return {.on_this_computer = true}; }
  config::Starter starter() const override { return {.text = kLocalStarter}; }

  config::Settings settings(Config& config) const override {
    return config::local_settings(settings_as<LocalConfig>(config.provider_settings));
  }

  void read_section(config::Section& top, Config& config, config::Subnets& subnets) const override {
    config::Section section = top.section(name());
    auto& own = settings_as<LocalConfig>(config.provider_settings);
    if (config.swarm == protocol::SwarmKind::Classic) own.system = local::kClassicSwarmSystem;
    section.read_declared(config::local_settings(own));
    apply_system(section, config.swarm, own);
    read_subnet(section, "subnet", false, own.subnet, subnets.provider);
    section.report_unknown_keys();
  }

  Result<std::unique_ptr<Provider>> create(const ProviderContext& context) const override {
    return std::unique_ptr<Provider>(std::make_unique<LocalProvider>(
        context.config, context.cluster,
        LocalProvider::Options{.state_directory = context.state_directory,
                               .cache_directory = local_cache_directory(),
                               .program = ""}));
  }

  /// argv.h builds these command lines.
  std::optional<int> run_daemon(std::span<const std::string> arguments) const override {
    if (arguments.size() == 2 && arguments[0] == "local-machine") {
      return local::supervise(arguments[1]);
    }
    if (arguments.size() != 4 || arguments[0] != "local-package-server") return std::nullopt;
    const auto port = parse_integer<std::uint16_t>(arguments[3]);
    if (!port || *port == 0) return std::nullopt;
    return local::run_package_server(arguments[1], arguments[2], *port);
  }
};

}  // namespace

const ProviderType& local_type() {
  static const LocalType kType{};
  return kType;
}

}  // namespace skep::coordinator
