// The readers of skep.yaml's sections, and the checks that span sections.
//
// Each read_* function first has Section::read_declared() store the ordinary settings of its table
// in settings/. It then reads the others, and checks the values against each other. The check_*
// functions run after all sections have been read.

#pragma once

#include <optional>
#include <string>

#include "coordinator/config/config.h"
#include "coordinator/config/section.h"
#include "coordinator/config/settings/tables.h"
#include "coordinator/options/my_cnf.h"

namespace skep::coordinator::config {

/// A subnet and its place in the file, for reporting overlaps.
struct ConfiguredSubnet {
  Location location;
  std::string key;
  Subnet subnet;
};

struct Subnets {
  std::optional<ConfiguredSubnet> provider;         // A subnet that the provider creates.
  std::optional<ConfiguredSubnet> private_network;  // network.private
  std::optional<ConfiguredSubnet> overlay;          // network.subnet
};

class ProviderSchema;

/// Reads the subnet at `key` into both `out` and `configured`.
void read_subnet(Section& section, const std::string& key, bool public_allowed, std::string& out,
                 std::optional<ConfiguredSubnet>& configured);

/// Reads a list of strings. Each invalid item is dropped and reported, followed by `complaint`.
void read_validated_list(Section& section, const std::string& key, std::vector<std::string>& out,
                         bool (*is_valid)(const std::string&), const std::string& complaint);
/// Rejects a port for clients that another service uses on every node.
void check_client_port(Section& client, const std::string& key, std::uint16_t port);

void read_network(Section section, Config& config, Subnets& subnets);
void read_disks(Section section, const ProviderSchema& provider, Config& config);
/// Reads `tang`, and checks `encryption`. Call it after the declared keys of `disks` are read.
void read_encryption(Section& disks, protocol::DiskSpec& disk);
void read_resolv(Section section, Config& config);
void read_engine(Section section, const ProviderSchema& provider, Config& config);
/// Call this after read_disks() and read_engine_source().
void apply_storage_driver(Section& engine, const ProviderSchema& provider, Config& config);
/// Checks `labels` and `insecure_registries`, and reads `settings`, in the section `engine`.
void read_daemon_settings(Section& section, protocol::EngineSpec& engine);
/// Reads the keys of `engine` that select Docker's packages.
void read_engine_source(Section& engine, Config& config);
void read_packages(Section section, Config& config);
void read_http_proxy(Section section, Config& config);
void read_consul(Section section, Config& config);
void read_galera(Section section, Diagnostics& warnings, const options::FileSource& files,
                 Config& config);
/// Reads the keys of `galera` that hold MariaDB's options. Call it after the other keys are read.
void read_options(Section& galera, Diagnostics& warnings, const options::FileSource& files,
                  Config& config);
void read_init_scripts(Section& galera, Config& config);
void read_accounts(Section& top, Config& config);
/// Requires the provider to have been read.
void read_classic(Section section, Config& config);
void read_registries(Section& top, Config& config);
/// Reads the key `password`. Returns nullopt unless it names either a file or a command.
std::optional<PasswordSource> read_password_source(Section& owner);
/// Requires the nodes and the sections `network` and `galera` to have been read.
void read_client(Section section, Diagnostics& warnings, Config& config);
void read_security(Section section, Config& config);
/// Requires the provider to have been read. MariaDB's options depend on the result.
void read_backup(Section& top, Config& config);
void read_backup_schedule(Section& backup, protocol::BackupSchedule& schedule);
void read_watch(Section section, Config& config);
void read_console(Section section, Config& config);

/// Reads the node list. `nodes` is the value of the top-level key `nodes`, or null if it is absent.
void read_nodes(Diagnostics& errors, const Tree* nodes, const ProviderSchema& provider,
                Config& config);

/// Reads the key `zone`.
void read_zone(Section& section, std::string& zone);
/// Requires the nodes, their host keys and the section `network` to have been read.
void read_auto_replace(Section& top, Diagnostics& warnings, Config& config);
/// Checks the number of nodes, their roles and their zones.
void check_nodes(Diagnostics& errors, Diagnostics& warnings, const Tree* nodes,
                 const Config& config);
/// Reports images that do not suit the nodes, or are out of support. Requires the defaults.
void check_images(Diagnostics& errors, Diagnostics& warnings, const Tree& nodes,
                  const Config& config);
/// Reports subnets that overlap or are too small.
void check_subnets(Diagnostics& errors, const Config& config, const Subnets& subnets);

/// Call this after read_nodes(). If `host_keys` is present, it must cover every node.
void read_host_keys(Section& top, Config& config);
/// Call this after read_host_keys().
void read_ssh(Section section, Config& config);

}  // namespace skep::coordinator::config
