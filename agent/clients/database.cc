#include "agent/clients/database.h"

#include <algorithm>

#include "agent/clients/server_state.h"
#include "agent/clients/sst_guard.h"
#include "common/machine_name.h"
#include "common/strings.h"
#include "protocol/server_settings.h"

namespace skep::agent::database {
namespace {

using protocol::HostFacts;
using protocol::NodeSpec;

// The buffer pool gets half of the memory. The rest is for connections, Docker, Consul, and the
// page cache during a state transfer.
constexpr std::uint64_t kBufferPoolDivisor = 2;
// Machines that are containers share their host's memory and are meant for evaluation.
constexpr std::uint64_t kBufferPoolDivisorInContainer = 16;
// Enough for an idle member, which then uses 130 MB in total (galera.md 10.3).
constexpr Bytes kMinBufferPool = mib(64);
constexpr Bytes kMaxBufferPool = gib(256);
// Galera's default. galera.cache is allocated in full at the first start.
constexpr Bytes kMinGcache = mib(128);
constexpr Bytes kMaxGcache = gib(8);
constexpr std::uint64_t kGcacheDivisor = 20;
// The redo log is a quarter of the buffer pool, which keeps checkpoints rare and recovery short.
constexpr Bytes kMinRedoLog = mib(48);
constexpr Bytes kMaxRedoLog = gib(4);
constexpr std::uint32_t kMaxConnections = 500;
// A shutdown can take minutes if many pages are dirty (galera.md 7.2).
constexpr std::uint32_t kStopSeconds = 600;
// If a joiner's machine dies, its donor stays busy until TCP gives up. That takes 15 minutes with
// the default of 15 retries, and 50 s with 7.
constexpr std::string_view kTcpRetries = "7";

std::uint64_t to_mib(Bytes bytes) {
  return bytes.count >> 20U;
}

Bytes clamp_size(Bytes min, Bytes desired, Bytes max) {
  return std::clamp(desired, min, max);
}

bool is_container(const HostFacts& host) {
  return host.virtualization == "systemd-nspawn";
}

Bytes buffer_pool_size(const NodeSpec& spec, const HostFacts& host) {
  if (spec.galera.buffer_pool.count > 0) return spec.galera.buffer_pool;
  const std::uint64_t divisor =
      is_container(host) ? kBufferPoolDivisorInContainer : kBufferPoolDivisor;
  const Bytes max = is_container(host) ? mib(256) : kMaxBufferPool;
  return clamp_size(kMinBufferPool, mib(to_mib(host.memory) / divisor / 16 * 16), max);
}

std::string size_option(Bytes bytes) {
  return std::to_string(to_mib(bytes)) + "M";
}

std::string peer_addresses(const NodeSpec& spec) {
  std::string list;
  for (const auto& peer : spec.peers) list += (list.empty() ? "" : ",") + peer.overlay_address;
  return list;
}

std::string series_environment(const NodeSpec& spec) {
  return std::string(kSeriesVariable) + "=" + spec.galera.series;
}

std::string settings(const NodeSpec& spec, const HostFacts& host,
                     const std::vector<std::string>& options) {
  const auto& self = spec.self();
  const Bytes pool_size = buffer_pool_size(spec, host);
  const Bytes redo = clamp_size(kMinRedoLog, mib(to_mib(pool_size) / 4), kMaxRedoLog);
  // One applier per core, and at least two so that one slow write set does not block the rest.
  const std::uint32_t appliers = std::clamp(host.cores, 2U, 16U);
  std::string text = "[mariadb]\n";
  text.reserve(kib(2).count);
  const auto line = [&text](std::string_view name, std::string_view value) {
    text.append(name).append("=").append(value).append("\n");
  };
  line("user", "mysql");
  line("datadir", "/var/lib/mysql");
  line("socket", "/run/mysqld/mysqld.sock");
  line("pid-file", "/run/mysqld/mysqld.pid");
  line("bind-address", "0.0.0.0");
  text += "skip-name-resolve\n";
  // The directory of a schema with one of these names would look like a marker (galera.md 2.1).
  // The prefix loose_ hides the option from the SST scripts, which must delete the markers.
  for (const std::string_view marker : {kSstMarkerName, kAheadName, kInconsistentName, kIntactName,
                                        kInterruptedDdlName, kSeriesName, kVerifyingAheadName}) {
    line("loose_ignore_db_dirs", join(split(marker, '-'), "@002d"));
  }
  line("max_connections", std::to_string(kMaxConnections));
  line("default_storage_engine", "InnoDB");
  line("binlog_format", "ROW");
  line("sync_binlog", "1");
  line("innodb_autoinc_lock_mode", "2");
  line("innodb_flush_log_at_trx_commit", "1");
  line("innodb_buffer_pool_size", size_option(pool_size));
  line("innodb_log_file_size", size_option(redo));
  line("wsrep_on", "ON");
  line("wsrep_provider", "/usr/lib/galera/libgalera_smm.so");
  line("wsrep_cluster_name", spec.galera.cluster_name);
  line("wsrep_node_name", spec.node.value);
  line("wsrep_node_address", self.overlay_address);
  line("wsrep_node_incoming_address",
       self.private_address + ":" + std::to_string(spec.galera.client_port));
  line("wsrep_slave_threads", std::to_string(appliers));
  line("wsrep_sst_method", "mariabackup");
  // The SST user authenticates by unix_socket and needs no password (galera.md 5).
  line("wsrep_sst_auth", "mysql:");
  line("wsrep_notify_cmd", "/skep/notify");
  // MariaDB before 10.9 rejects this option, and is unsafe without it (galera.md 1.6).
  line("wsrep_status_file", "/run/mysqld/" + std::string(kStatusFileName));
  line("wsrep_provider_options", "\"gcache.size=" + size_option(gcache_size(spec)) +
                                     ";gcache.recover=yes;pc.recovery=true\"");
  for (const std::string& setting : options) text += setting + "\n";
  // By default the SST script reports errors to syslog, which the container does not have.
  return text + "\n[sst]\nsst-syslog=-1\n";
}

docker::Mount read_only(std::string_view source, std::string target) {
  return {.source = std::string(source), .target = std::move(target), .read_only = true};
}

}  // namespace

std::string container_name(const NodeSpec& spec) {
  return "db-" + configured_name(spec.node).value;
}
std::string data_directory(const NodeSpec& spec) {
  return spec.disk.mysql_path + "/data";
}
std::string control_directory(const NodeSpec& spec) {
  return spec.disk.mysql_path + "/control";
}
std::string control_file(const NodeSpec& spec, std::string_view name) {
  return control_directory(spec) + "/" + std::string(name);
}

ReplaceFile restore_sst_marker(const protocol::NodeSpec& spec) {
  return {.path = data_directory(spec) + "/sst_in_progress", .text = ""};
}

ReplaceFile write_ahead_marker(const NodeSpec& spec, const Ahead& ahead) {
  return {.path = data_directory(spec) + "/" + std::string(kAheadName), .text = serialize(ahead)};
}

Bytes gcache_size(const NodeSpec& spec) {
  if (spec.galera.gcache.count > 0) return spec.galera.gcache;
  return clamp_size(kMinGcache, mib(to_mib(spec.disk.mysql) / kGcacheDivisor), kMaxGcache);
}

std::string config_text(const NodeSpec& spec, const HostFacts& host) {
  std::string text = settings(spec, host, spec.galera.settings);
  const std::string after = "wsrep_cluster_name=" + spec.galera.cluster_name + "\n";
  std::string peers = "wsrep_cluster_address=gcomm://" + peer_addresses(spec) + "\n";
  if (!spec.galera.donors.empty()) {
    // The trailing comma allows other donors if these are unavailable.
    peers += "wsrep_sst_donor=";
    for (const NodeId& donor : spec.galera.donors) peers += donor.value + ",";
    peers += "\n";
  }
  text.insert(text.find(after) + after.size(), peers);
  return "# Written by Skep. Manual changes will be overwritten.\n" + text;
}

std::string config_fingerprint(const NodeSpec& spec, const HostFacts& host) {
  std::vector<std::string> options = spec.galera.settings;
  std::erase_if(options, protocol::online_assignment);
  return docker::fingerprint(settings(spec, host, options) + spec.galera.image + "\n" +
                             spec.galera.series + "\n" + spec.disk.mysql_path + "\n" +
                             spec.network.name + "\n");
}

docker::ContainerSpec member_container(const NodeSpec& spec, const HostFacts& host) {
  const auto& self = spec.self();
  return {.image = spec.galera.image,
          .entrypoint = {std::string(kEntrypoint)},
          .environment = {"MARIADB_ROOT_PASSWORD_FILE=/skep/root_password",
                          series_environment(spec), std::string(kSstGuardEnvironment)},
          .mounts = {{.source = data_directory(spec), .target = "/var/lib/mysql"},
                     {.source = control_directory(spec), .target = "/skep/control"},
                     {.source = spec.disk.mysql_path, .target = "/skep/volume"},
                     {.source = std::string(kSocketDirectory), .target = "/run/mysqld"},
                     read_only(kConfigPath, "/etc/mysql/conf.d/skep.cnf"),
                     read_only(kPasswordPath, "/skep/root_password"),
                     read_only(kStartProgram, std::string(kSstGuardPath)),
                     read_only(kStartProgram, std::string(kEntrypoint)),
                     read_only(kNotifyProgram, "/skep/notify")},
          .network = spec.network.name,
          .address = self.overlay_address,
          .published = {{.container_port = 3306,
                         .address = self.private_address,
                         .port = spec.galera.client_port}},
          .stop_seconds = kStopSeconds,
          .sysctls = {{"net.ipv4.tcp_retries2", std::string(kTcpRetries)}},
          .labels = {{std::string(docker::kConfigLabel), config_fingerprint(spec, host)}}};
}

docker::ContainerSpec recovery_container(const NodeSpec& spec, std::uint64_t generation) {
  return {.image = spec.galera.image,
          .entrypoint = {std::string(kEntrypoint)},
          .command = {"recover"},
          .environment = {series_environment(spec)},
          .mounts = {{.source = data_directory(spec), .target = "/var/lib/mysql"},
                     read_only(kConfigPath, "/etc/mysql/conf.d/skep.cnf"),
                     read_only(kStartProgram, std::string(kEntrypoint)),
                     read_only(kNotifyProgram, "/skep/notify")},
          .stop_seconds = kStopSeconds,
          .labels = {{std::string(kGenerationLabel), std::to_string(generation)}}};
}

std::optional<Position> recovered_position(const std::vector<std::string>& log) {
  constexpr std::string_view kPrefix = "recovered ";
  for (auto line = log.rbegin(); line != log.rend(); ++line) {
    if (!line->starts_with(kPrefix)) continue;
    return parse_position(std::string_view(*line).substr(kPrefix.size()));
  }
  return std::nullopt;
}

bool is_synced_line(std::string_view line) {
  return line.find("Synchronized with group, ready for connections") != std::string_view::npos;
}

}  // namespace skep::agent::database
