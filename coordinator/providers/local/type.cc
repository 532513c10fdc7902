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

# local:
#   machines: automatic            # vm or container; automatic needs a VM image and KVM for vm
#   system: debian12               # or debian11, debian13, el, or the path of a root file system
#   memory: 1536MiB                # for each VM
#   cores: 2                       # for each VM
#   disk: 8GiB                     # size of each machine's data disk
#   subnet: 10.77.0.0/24           # example; by default Skep picks a free subnet

# network:
#   subnet: 10.78.0.0/24           # Docker overlay network for replication traffic
)";

/// Reads local.system. Any but the default implies containers.
void read_system(config::Section& section, protocol::SwarmKind swarm, LocalConfig& settings) {
  if (swarm == protocol::SwarmKind::Classic) settings.system = local::kClassicSwarmSystem;
  section.read_string("system", settings.system);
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

  void read_section(config::Section& top, Config& config, config::Subnets& subnets) const override {
    config::Section section = top.section(name());
    auto& settings = settings_as<LocalConfig>(config.provider_settings);
    section.read_choice("machines", {"automatic", "vm", "container"},
                        [&](std::size_t n) { settings.machines = static_cast<MachineKind>(n); });
    read_system(section, config.swarm, settings);
    section.read_bytes("memory", mib(512), settings.memory);
    section.read_number("cores", 1, 256,
                        [&](std::uint64_t n) { settings.cores = static_cast<std::uint32_t>(n); });
    section.read_bytes("disk", gib(2), settings.disk);
    read_subnet(section, "subnet", false, settings.subnet, subnets.provider);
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
