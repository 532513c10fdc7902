// The contents of skep.yaml, with all defaults filled in. skep.yaml(5) describes each setting.

#pragma once

#include <any>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/ids.h"
#include "common/units.h"
#include "coordinator/config/accounts.h"
#include "coordinator/config/client_tls.h"
#include "coordinator/config/jump_host.h"
#include "coordinator/config/provider_capabilities.h"
#include "coordinator/config/security.h"
#include "protocol/spec/backup.h"
#include "protocol/spec/node_spec.h"

namespace skep::coordinator {

/// The days of a weekly schedule, in the order of protocol::BackupSchedule::offset.
inline constexpr std::array<std::string_view, 7> kScheduleDays{
    "thursday", "friday", "saturday", "sunday", "monday", "tuesday", "wednesday"};

/// `backup.prune`: how the coordinator reaches the repository with the right to delete. The members
/// are like those of BackupConfig.
struct PruneConfig {
  std::string repository{};  // By default that of the nodes.
  std::string environment_file{};
  std::string ssh_key_file{};
  std::string known_hosts_file{};
  std::string ca_file{};
};

struct BackupConfig {
  bool enabled = false;
  bool declined = false;  // `backup: false`: the operator knows that Skep makes no backups.
  /// In restic's syntax. If empty, the provider's own repository is used.
  std::string repository{};

  /// Paths, each empty if unset. backup/inputs.h has the default password file.
  std::string password_file{};
  std::string environment_file{};
  std::string ssh_key_file{};
  std::string known_hosts_file{};
  std::string ca_file{};

  bool append_only = false;  // Always true with `prune`.
  std::optional<PruneConfig> prune{};
  protocol::BackupSchedule schedule{};
  bool replay = true;  // See protocol::BackupSpec::replays.
  protocol::BackupRetention keep{};

  struct Binlog {
    bool enabled = false;  // Never true without backups.
    Bytes max_local_size = gib(1);
  };
  Binlog binlog{};

  /// The location and the files' contents as `skep up` last read them. Set when a run starts. See
  /// pki/repository_access.h.
  protocol::RepositoryAccess access{};
};

inline constexpr const char* kNoManagerImage = "none";

struct ClassicConfig {
  std::string manager_image = kNoManagerImage;  // As written: a name, a path or "none".
  std::string manager_archive{};                // The file, if `manager_image` is a path.

  bool has_managers() const { return manager_image != kNoManagerImage; }
};

// The SSH host keys that skep.yaml pins. They belong to addresses and not to nodes, so that they
// also cover a host that is about to replace a node, or that has left the cluster.

/// Maps "ADDRESS" or "ADDRESS:PORT" to a public key, such as "ssh-ed25519 AAAA...".
using HostKeys = std::map<std::string, std::string>;

/// Returns the key for an SSH endpoint, or "" if none is pinned.
inline std::string find_host_key(const HostKeys& keys, const std::string& address,
                                 std::uint16_t port) {
  auto found = keys.find(address + ":" + std::to_string(port));
  if (found == keys.end()) found = keys.find(address);
  return found == keys.end() ? "" : found->second;
}

/// Whether a cluster that has no Primary Component (no group of Galera members with a quorum)
/// recovers by itself or waits for `skep recover`.
enum class RecoveryMode : std::uint8_t { Automatic, Manual };

/// Whether the service ejects a member that holds back the cluster. Auto does if three voters
/// remain.
enum class SlowMemberPolicy : std::uint8_t { Auto, Eject, Report };

constexpr protocol::EnumNames<3> enum_names(SlowMemberPolicy) {
  return {"auto", "eject", "report"};
}

/// An arbitrator runs garbd instead of MariaDB. It votes in Galera but stores no data.
enum class NodeRole : std::uint8_t { Data, Arbitrator };

/// Returns whether `text` can be given to ssh as a host, and cannot be taken for an option.
inline bool is_ssh_address(const std::string& text) {
  return !text.starts_with('-') && text.find_first_of(" @/'\"\\") == std::string::npos;
}

/// How a machine relates to skep.yaml (model/nodes/roster.h).
enum class Listing : std::uint8_t {
  Current,      // It is the machine of a listed node.
  Replacement,  // It is about to take over from such a machine.
  Deleted,      // Its node is no longer listed.
};

/// One entry of `nodes`. The addresses and SSH settings are set only for existing machines.
struct NodeConfig {
  NodeId name;
  NodeRole role = NodeRole::Data;
  std::string address;          // The IP address or DNS name for SSH.
  std::string private_address;  // The address in network.private.
  std::string user = "root";
  std::uint16_t port = 22;
  std::string key;     // The path of the SSH key, or of its public half if ssh-agent has it.
  std::string disk;    // Such as "/dev/vdb". If empty, the only empty disk is used.
  std::string zone{};  // The failure domain. Either all nodes have one, or none.
  int line = 0;        // The node's line in skep.yaml, for messages.
  /// The machine to order, in a type that only the provider knows. May be empty.
  std::any provider_settings{};

  // Set by resolve_roster().
  Listing listing = Listing::Current;
  std::string outdated_address{};  // What skep.yaml still says after `skep replace --with`.
  bool role_edited = false;        // skep.yaml names another role than `role`, the recorded one.
};

/// Alerts, metrics and checks of `skep serve`. An empty value disables each.
struct WatchConfig {
  std::string webhook;
  std::vector<std::string> command;
  std::string slack{};         // The URL of an incoming webhook.
  std::string alertmanager{};  // The base URL, without /api/v2/alerts.
  std::string heartbeat{};     // A URL. Like the others, it may contain a token.
  std::string metrics = "127.0.0.1:9641";
  /// The pause between comparisons of all rows. With 0, changed tables are not compared either.
  Duration verify_data = std::chrono::days(7);
  bool standby = false;  // Another machine runs `skep serve --standby`.

  bool operator==(const WatchConfig&) const = default;
};

/// The most that one machine may cost, in the currency of the provider's account.
struct PriceLimit {
  std::int64_t amount = 0;  // In ten-thousandths of the currency unit.
  bool hourly = true;       // Or else monthly.
  std::string text{};       // As written: "0.25/hour".
};

/// An existing host that may take the place of a lost one, with that node's SSH settings.
struct SpareHost {
  std::string address;
  std::string private_address;
  std::string zone{};
};

/// When and with what the service replaces a lost machine; see policy/maintenance/auto_replace.h.
struct AutoReplaceConfig {
  Duration after{0};  // 0 turns it off.
  std::size_t per_day = 1;
  PriceLimit max_price{};           // For a provider that bills.
  std::vector<SpareHost> spares{};  // For existing hosts.

  bool enabled() const { return after != Duration{0}; }
};

/// `replica_of`. Once the cluster is seeded, its role is in the ledger (model/nodes/site.h).
struct ReplicaOfConfig {
  std::string pairing_file{};  // A path. It is read only for seeding.
  Duration delay{0};

  bool enabled() const { return !pairing_file.empty(); }
};

/// The contents of pki/site_secrets.h.
struct SiteSecrets {
  std::map<protocol::SiteNumber, Secret> passwords{};  // By pairing_id().
  protocol::RepositoryAccess seed_repository{};
};

/// The web console of `skep serve`.
struct ConsoleConfig {
  std::string listen = "127.0.0.1:9642";  // Empty disables it.
  std::string certificate_file{};         // Both are empty for plain HTTP.
  std::string key_file{};
};

/// The release series of MariaDB for a new cluster, and the image that has each series as a tag.
inline constexpr const char* kDefaultSeries = "11.8";
inline constexpr const char* kDefaultServerImage = "skep/mariadb";

struct Config {
  std::string path;  // The path of skep.yaml.
  std::string cluster;
  std::string provider;  // Its name, for messages and for providers/registry.h.
  ProviderCapabilities capabilities;
  std::any provider_settings;  // Its section of skep.yaml, in a type that only it knows.
  std::vector<NodeConfig> nodes;
  WatchConfig watch;

  std::string private_subnet;  // network.private
  std::string overlay_subnet = "10.78.0.0/24";
  bool firewall = true;             // Whether Skep manages the firewall rules for its ports.
  std::uint32_t mtu = 0;            // network.mtu, in bytes. 0 follows the hosts' interfaces.
  protocol::PackagesSpec packages;  // Includes engine.version and engine.repository.
  protocol::HttpProxySpec http_proxy;
  protocol::DiskSpec disk;
  protocol::ResolvSpec resolv;
  protocol::EngineSpec engine;
  /// The kind that skep.yaml asks for. model/swarm_kind.h has the one that is in force.
  protocol::SwarmKind swarm = protocol::SwarmKind::Native;
  protocol::ConsulSpec consul;
  /// `image` and `series` are empty unless they are set; see policy/spec/server_settings.h.
  protocol::GaleraSpec galera;
  std::string option_file;  // galera.config_file, as written. Its options are in galera.settings.
  protocol::EndpointSpec client;
  bool states_single_writer = false;  // Whether skep.yaml has that key, with either value.
  /// client.allow, as subnets in CIDR notation. policy/security/firewall.h has the default.
  std::optional<std::vector<std::string>> allowed_clients{};
  ClientTlsConfig client_tls{};
  AccountsConfig accounts{};
  SecurityConfig security{};
  /// Whether agents only report drift (changes made to a node outside Skep) instead of undoing it.
  bool report_drift = false;
  /// The image of the container that tests Docker's overlay network from each node.
  std::string probe_image;
  RecoveryMode recover = RecoveryMode::Automatic;
  SlowMemberPolicy slow_member = SlowMemberPolicy::Auto;
  /// Whether the service resyncs a member that has a corrupt table, instead of only reporting it.
  bool resyncs_corrupt_member = false;
  std::map<std::string, RegistryAccount> registries{};  // By host, such as "r.example:5000".
  /// All available archives, and the logins of `registries`. Set when a run starts.
  protocol::ImageSources image_sources{};
  HostKeys host_keys{};
  std::optional<JumpHost> jump_host{};
  ClassicConfig classic{};
  std::size_t max_servers = 5;      // consul.servers; see model/nodes/servers.h.
  std::vector<std::string> motd{};  // One item for each line.
  BackupConfig backup{};
  ConsoleConfig console{};
  protocol::ImportSpec live_import{};  // From pki/import_login.h. Set when a run starts.
  AutoReplaceConfig auto_replace{};
  /// The IPv4 addresses of the coordinator's own machine. Set when a run starts.
  std::vector<std::string> own_addresses{};
  ReplicaOfConfig replica_of{};
  SiteSecrets site_secrets{};  // Set when a run starts.
};

/// An error or warning about skep.yaml, printed as "FILE:LINE:COLUMN: KEY: MESSAGE".
struct Diagnostic {
  int line = 0;
  int column = 0;
  std::string key;
  std::string message;
  std::string file{};  // Set if it is about an option file instead.
};

struct ParsedConfig {
  Config config;
  std::vector<Diagnostic> errors;    // In file order. `config` is usable only if this is empty.
  std::vector<Diagnostic> warnings;  // Allowed but risky, such as an even number of nodes.
};

/// Returns the path of skep.yaml in `directory` or its nearest ancestor, or "" if there is none.
std::string find_config(const std::string& directory);

}  // namespace skep::coordinator
