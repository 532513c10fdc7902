#include "agent/clients/option_file.h"

#include <algorithm>
#include <vector>

#include "agent/clients/data_files.h"
#include "agent/clients/galera_tls.h"
#include "agent/clients/haproxy.h"
#include "agent/clients/server_state.h"
#include "agent/clients/site_mark.h"
#include "agent/clients/sst_guard.h"
#include "common/strings.h"
#include "protocol/mariadb/binlog_settings.h"
#include "protocol/mariadb/events.h"
#include "protocol/mariadb/server_settings.h"
#include "protocol/mariadb/server_sizes.h"

namespace skep::agent::database {
namespace {

/// The files that a joiner's script spares when it empties the data directory. This is the script's
/// default, less the logs whose names start with "dd". After a crash in a schema change, MariaDB
/// would otherwise use the old ddl_recovery.log to undo that change in the new copy. The file
/// cannot be removed any sooner, because the old data needs it if there is no SST.
constexpr const char* kSstKeptFilesOption =
    R"(cpat=.*\.pem$\|.*galera\.cache$\|.*sst_in_progress$\|.*\.sst$\|.*gvwstate\.dat$\|)"
    R"(.*grastate\.dat$\|.*\.err$\|.*/d?[^d/][^/]*\.log$\|.*/RPM_UPGRADE_[A-Z]*$)";

using protocol::HostFacts;
using protocol::NodeSpec;
using OptionLines = std::vector<std::string>;

constexpr std::uint64_t kDefaultMaxConnections = 500;

// Appliers mostly wait for the disk, so there are more of them than cores.
constexpr std::uint32_t kAppliersPerCore = 2;
constexpr std::uint32_t kMinAppliers = 4;
constexpr std::uint32_t kMaxAppliers = 32;

std::string size_option(Bytes bytes) {
  return std::to_string(bytes.count / mib(1).count) + "M";
}

/// Returns the provider options of skep.yaml, each as NAME=VALUE.
OptionLines extra_provider_options(const NodeSpec& spec) {
  const auto list = protocol::option_value(spec.galera.settings, protocol::kProviderOptions);
  return split(list.value_or(""), ';');
}

OptionLines server_options(const NodeSpec& spec, const HostFacts& host) {
  OptionLines lines{
      "user=mysql",
      "datadir=/var/lib/mysql",
      "socket=/run/mysqld/mysqld.sock",
      "pid-file=/run/mysqld/mysqld.pid",
      "bind-address=0.0.0.0",
      "skip-name-resolve",
      "max_connections=" + std::to_string(kDefaultMaxConnections),
      "character_set_server=utf8mb4",
      // Each member runs CREATE TABLE itself, so all must choose the same default collation. This
      // gives MariaDB 11.8 the defaults of 10.11, which lacks the option.
      "loose_character_set_collations=",
      // Skep sets passwords by their hash. With a validation plugin, that would fail on the member
      // that runs the statement and succeed on the others.
      "strict_password_validation=OFF",
      "default_storage_engine=InnoDB",
      "binlog_format=ROW",
      "sync_binlog=1",
      // Otherwise a binary log makes triggers and functions need SUPER. Row logging is safe anyway.
      "log_bin_trust_function_creators=ON",
      // Only the agent starts a replica, once it knows that no other member is one. A replica that
      // cannot apply what it receives must not fill the disk.
      "skip_slave_start=ON",
      "relay_log_space_limit=512M",
      "innodb_autoinc_lock_mode=2",
      "innodb_flush_log_at_trx_commit=1",
      "innodb_buffer_pool_size=" + size_option(protocol::buffer_pool_size(spec, host)),
      "innodb_log_file_size=" + size_option(protocol::default_redo_log_size(spec, host)),
  };
  // The directory of a schema with one of these names would look like a marker (galera.md 2.1).
  // The prefix loose_ hides the option from the SST scripts, which must delete the markers.
  for (const std::string_view marker : {kSstMarkerName, kAheadName, kInconsistentName, kIntactName,
                                        kInterruptedDdlName, kSeriesName, kVerifyingAheadName}) {
    lines.push_back("loose_ignore_db_dirs=" + join(split(marker, '-'), "@002d"));
  }
  for (const std::string& option : tls_server_options(spec.tls)) lines.push_back(option);
  return lines;
}

std::string merged_provider_options(const NodeSpec& spec) {
  OptionLines all{"gcache.size=" + size_option(protocol::gcache_size(spec)), "gcache.recover=yes",
                  "pc.recovery=true"};
  for (const std::string& option : extra_provider_options(spec)) {
    if (!option.starts_with("gcache.size=")) all.push_back(option);
  }
  if (spec.galera.segment != 0) all.push_back(protocol::segment_option(spec.galera));
  for (const std::string& option : tls_provider_options(spec.tls)) all.push_back(option);
  return join(all, ";");
}

OptionLines replication_options(const NodeSpec& spec, const HostFacts& host) {
  const auto& self = spec.self();
  const protocol::BinlogIdentity identity = protocol::binlog_identity(spec.site_number());
  const auto appliers = std::clamp(kAppliersPerCore * host.cores, kMinAppliers, kMaxAppliers);
  return {
      "wsrep_on=ON",
      // The only path that exists in the images based on Debian, Ubuntu and UBI.
      "wsrep_provider=/usr/lib/libgalera_smm.so",
      "wsrep_provider_options=\"" + merged_provider_options(spec) + "\"",
      // With this plugin, MariaDB 11.8 rejects changes to wsrep_provider_options at run time.
      "loose_plugin_wsrep_provider=OFF",
      "wsrep_cluster_name=" + spec.galera.cluster_name,
      "wsrep_node_name=" + spec.node.value,
      "wsrep_node_address=" + self.overlay_address,
      "wsrep_node_incoming_address=" + self.private_address + ":" +
          std::to_string(spec.galera.client_port),
      "wsrep_slave_threads=" + std::to_string(appliers),
      "wsrep_mode=" + std::string(protocol::kStrictWsrepMode),
      // Otherwise a session with binlog_format=STATEMENT could store different rows on each member.
      "wsrep_forced_binlog_format=ROW",
      // Also without a binary log, because a rolling restart cannot change the domain (binlog.md).
      "wsrep_gtid_domain_id=" + std::to_string(identity.domain),
      "server_id=" + std::to_string(identity.server_id),
      "wsrep_sst_method=mariabackup",
      // The SST user authenticates by unix_socket and needs no password (galera.md 5).
      "wsrep_sst_auth=mysql:",
      "wsrep_notify_cmd=/skep/notify",
      // MariaDB before 10.9 rejects this option, and is unsafe without it (galera.md 1.6).
      "wsrep_status_file=/run/mysqld/" + std::string(kStatusFileName),
  };
}

OptionLines peer_options(const NodeSpec& spec) {
  std::vector<std::string> addresses;
  for (const auto& peer : spec.peers) addresses.push_back(peer.overlay_address);
  OptionLines lines{"wsrep_cluster_address=gcomm://" + join(addresses, ","),
                    "proxy_protocol_networks=" + haproxy::source_addresses(spec)};
  // The trailing comma allows other donors if these are unavailable.
  std::string donors;
  for (const NodeId& donor : spec.galera.donors) donors += donor.value + ",";
  if (!spec.galera.required_donor.empty()) donors = spec.galera.required_donor.value;
  if (!donors.empty()) lines.push_back("wsrep_sst_donor=" + donors);
  return lines;
}

/// Overrides the setting, because only the agent of the writer may start the scheduler.
std::string scheduler_option(const NodeSpec& spec) {
  return protocol::wants_event_scheduler(spec.galera.settings) ? "event_scheduler=OFF\n" : "";
}

/// Only the agent opens a member of a paired cluster.
std::string gate_options(const NodeSpec& spec) {
  return spec.is_paired() ? join(closed_gate_options(), "\n") + "\n" : "";
}

std::string server_section(const NodeSpec& spec, const HostFacts& host, const OptionLines& extra) {
  std::string text = "[mariadb]\n" + join(server_options(spec, host), "\n") + "\n" +
                     join(replication_options(spec, host), "\n") + "\n";
  for (const std::string& line : extra) {
    if (!line.starts_with(protocol::kProviderOptions)) text += line + "\n";
  }
  return text;
}

}  // namespace

std::string config_text(const NodeSpec& spec, const HostFacts& host) {
  // By default the SST script reports errors to syslog, which the container does not have.
  // In UBI images, clients look for the socket in another directory. Those of 11.8 would use TLS
  // even on the socket, so an expired certificate would break `skep sql` and mariadb-backup.
  return "# Written by Skep. Manual changes will be overwritten.\n" +
         server_section(spec, host, spec.galera.settings) + scheduler_option(spec) +
         gate_options(spec) + join(peer_options(spec), "\n") +
         "\n\n[client]\nsocket=/run/mysqld/mysqld.sock\nskip-ssl\n\n[sst]\nsst-syslog=-1\n" +
         std::string(kSstFilterOption) + "\n" + kSstKeptFilesOption + "\n" +
         tls_sst_options(spec.tls);
}

std::optional<std::string> configured_value(const NodeSpec& spec, const HostFacts& host,
                                            std::string_view name) {
  return protocol::option_value(split_lines(config_text(spec, host)), name);
}

std::uint64_t max_connections(const NodeSpec& spec) {
  const auto value = protocol::option_value(spec.galera.settings, "max_connections");
  return parse_integer<std::uint32_t>(value.value_or("")).value_or(kDefaultMaxConnections);
}

std::string static_config_text(const NodeSpec& spec, const HostFacts& host) {
  OptionLines extra = spec.galera.settings;
  std::erase_if(extra, protocol::online_assignment);
  return server_section(spec, host, extra);
}

}  // namespace skep::agent::database
