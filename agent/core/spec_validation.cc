#include "agent/core/spec_validation.h"

#include <string>
#include <string_view>
#include <vector>

#include "agent/core/spec_formats.h"
#include "common/explanation.h"
#include "common/reasons/agent.h"
#include "protocol/options/member_options.h"
#include "protocol/report/set_aside.h"
#include "protocol/spec/daemon_keys.h"

namespace skep::agent {
namespace {

/// Remembers the first field that fails a check.
struct FieldChecker {
  using Format = bool (*)(std::string_view);

  void require(const char* field, bool valid) {
    if (!valid && problem.empty()) problem = std::string(field) + " has an unsafe value";
  }
  void require_safe_options(const char* field, const std::vector<std::string>& lines) {
    for (const std::string& line : lines) {
      const auto usable = options::check_member_option(line);
      if (usable || !problem.empty()) continue;
      problem = std::string(field) + " has the unsafe option " +
                options::printable_option_name(line) + " (" + usable.error().message + ")";
    }
  }
  /// An empty value stands for a field that is not set.
  void operator()(const char* field, Format format, const std::string& value) {
    require(field, value.empty() || format(value));
  }
  void operator()(const char* field, Format format, const std::vector<std::string>& values) {
    for (const std::string& value : values) (*this)(field, format, value);
  }

  std::string problem;  // Empty if all checks have passed.
};

void check_host_fields(const protocol::NodeSpec& spec, FieldChecker& check) {
  using namespace spec_formats;
  check("cluster", is_name, spec.cluster.value);
  check("cluster_name", is_name, spec.cluster_name);
  check("private_subnet", is_subnet, spec.private_subnet);
  for (const auto* peers : {&spec.peers, &spec.removed_peers}) {
    for (const protocol::Peer& peer : *peers) {
      check("peers.node", is_name, peer.node.value);
      check("peers.private_address", is_address, peer.private_address);
      check("peers.overlay_address", is_address, peer.overlay_address);
    }
  }
  check("disk.device", is_device, spec.disk.device);
  if (spec.disk.storage_driver == protocol::StorageDriver::Btrfs)
    check.require("disk.file_system", spec.disk.file_system == protocol::FileSystem::Btrfs);
  if (spec.disk.storage_driver == protocol::StorageDriver::DeviceMapper)
    check.require("disk.layout", spec.disk.layout == protocol::Layout::Lvm);
  check.require("disk.docker_path", is_directory(spec.disk.docker_path));
  check.require("disk.mysql_path", is_directory(spec.disk.mysql_path));
  const protocol::EncryptionSpec& encryption = spec.disk.encryption;
  if (encryption.mode != protocol::Encryption::None)
    check.require("disk.layout", spec.disk.layout != protocol::Layout::Plain);
  for (const auto& [url, thumbprint] : encryption.tang) {
    check.require("disk.encryption.tang",
                  protocol::is_tang_url(url) && protocol::is_tang_thumbprint(thumbprint));
  }
  for (const protocol::RecoveryKey& key : encryption.recovery_keys)
    check("disk.encryption.recovery_keys", is_name, key.passphrase.reveal());
  check("motd", is_line, spec.motd);
  check("resolv.search", is_line, spec.resolv.search);
  check("resolv.upstream", is_address, spec.resolv.upstream);
  check("firewall.clients", is_subnet, spec.firewall.clients);
  check("firewall.blocked", is_address, spec.firewall.blocked);
  check("http_proxy.url", is_url, spec.http_proxy.url.reveal());
  check("http_proxy.no_proxy", is_host_pattern, spec.http_proxy.no_proxy);
}

void check_package_fields(const protocol::PackagesSpec& spec, FieldChecker& check) {
  using namespace spec_formats;
  check("packages.extra", is_package, spec.extra);
  for (const protocol::EngineVersion& entry : spec.engine_versions)
    check("packages.engine_versions", is_name, entry.version);
  for (const protocol::EngineVersion& entry : spec.pinned_versions)
    check("packages.pinned_versions", is_word, entry.version);
  check("packages.engine_repository", is_url, spec.engine_repository);
  check("packages.engine_repository_key", is_url, spec.engine_repository_key);
  check("packages.default_el_repository", is_url, spec.default_el_repository);
}

void check_container_fields(const protocol::NodeSpec& spec, FieldChecker& check) {
  using namespace spec_formats;
  check("engine.log_max_size", is_name, spec.engine.log_max_size);
  check("engine.labels", is_line, spec.engine.labels);
  check("engine.insecure_registries", is_line, spec.engine.insecure_registries);
  check("engine.images", is_word, spec.engine.images);
  for (const auto& [key, value] : spec.engine.settings)
    check.require("engine.settings", protocol::find_daemon_key(key) != nullptr);
  for (const protocol::ImageArchive& archive : spec.image_sources.archives) {
    check("image_sources.archives.image", is_word, archive.image);
    check("image_sources.archives.sha256", is_name, archive.sha256);
  }
  for (const protocol::RegistryLogin& login : spec.image_sources.logins)
    check("image_sources.logins.auth", is_line, login.auth.reveal());
  check("consul.image", is_word, spec.consul.image);
  check("consul.datacenter", is_name, spec.consul.datacenter);
  check("consul.recursors", is_address, spec.consul.recursors);
  const protocol::ConsulAclSpec& acl = spec.consul.acl;
  for (const Secret* token : {&acl.node_token, &acl.management_token, &acl.other_management_token})
    check("consul.acl", is_line, token->reveal());
  check("consul.store.token", is_name, spec.consul.store.token.reveal());
  for (const Secret* key : {&spec.consul.gossip_key, &spec.consul.other_gossip_key})
    check("consul.gossip_key", is_line, key->reveal());
  check("swarm.managers", is_host_pattern, spec.swarm.managers);
  check("network.name", is_name, spec.network.name);
  check("network.subnet", is_subnet, spec.network.subnet);
  check("network.probe_image", is_word, spec.network.probe_image);
  check("endpoint.image", is_word, spec.endpoint.image);
  check("manager.image", is_word, spec.manager.image);
  check("endpoint.virtual_ip", is_address, spec.endpoint.virtual_ip);
  check("endpoint.bridge_address", is_address, spec.endpoint.bridge_address);
  check("endpoint.monitor.server_name", is_line, spec.endpoint.monitor.server_name);
  check("endpoint.switchover.node", is_name, spec.endpoint.switchover.node.value);
}

void check_database_fields(const protocol::NodeSpec& spec, FieldChecker& check) {
  using namespace spec_formats;
  const auto check_server = [&](const auto& server) {
    check("galera.image", is_word, server.image);
    check("galera.series", is_name, server.series);
    check.require_safe_options("galera.settings", server.settings);
  };
  check_server(spec.galera);
  if (spec.task) {
    check_server(spec.task->server);
    check_server(spec.task->previous);
    const auto is_copy = [](std::string_view name) {
      return name.empty() || protocol::is_set_aside_name(name);
    };
    check("task.copy", is_copy, spec.task->copy);
    if (spec.task->job && spec.task->job->server) check_server(*spec.task->job->server);
  }
  check("galera.cluster_name", is_short_line, spec.galera.cluster_name);
  for (const NodeId& donor : spec.galera.donors) check("galera.donors", is_name, donor.value);
  check("galera.required_donor", is_name, spec.galera.required_donor.value);
  check("galera.required_donor", is_short_line, spec.galera.required_donor.value);
  check("galera.state_uuid", is_name, spec.galera.state_uuid);
  if (const auto& start = spec.galera.bootstrap_position)
    check("galera.bootstrap_position", is_name, start->uuid);
}

void check_import_fields(const protocol::ImportSpec& spec, FieldChecker& check) {
  using namespace spec_formats;
  // MariaDB stores each of these as a line of a file.
  check("live_import.host", is_line, spec.host);
  check("live_import.user", is_line, spec.user);
  check("live_import.password", is_line, spec.password.reveal());
}

void check_site_fields(const protocol::SiteSpec& spec, FieldChecker& check) {
  using namespace spec_formats;
  for (const protocol::PairedSite& other : spec.paired) {
    check("site.paired.password", is_line, other.password.reveal());
    for (const std::string& address : other.addresses) {
      check("site.paired.addresses", is_address, address.substr(0, address.rfind(':')));
    }
  }
}

void check_account_fields(const protocol::AccountsSpec& spec, FieldChecker& check) {
  using namespace spec_formats;
  for (const protocol::DatabaseSpec& schema : spec.databases) {
    check("accounts.databases.name", is_sql_name, schema.name);
    check("accounts.databases.character_set", is_name, schema.character_set);
    check("accounts.databases.collation", is_name, schema.collation);
  }
  for (const protocol::UserSpec& user : spec.users) {
    check("accounts.users.name", is_sql_name, user.name);
    check("accounts.users.hosts", is_host_pattern, user.hosts);
    for (const protocol::GrantSpec& grant : user.grants) {
      check("accounts.users.grants.privileges", is_sql_name, grant.privileges);
      check("accounts.users.grants.database", is_sql_name, grant.database);
      check("accounts.users.grants.table", is_sql_name, grant.table);
    }
  }
  for (const protocol::InitScript& script : spec.init_scripts)
    check("accounts.init_scripts.name", is_sql_name, script.name);
}

void check_repository_fields(const protocol::RepositoryAccess& access, FieldChecker& check) {
  using namespace spec_formats;
  check("backup.repository", is_repository, access.location);
  for (const auto& [name, value] : access.environment) {
    // Other variables, such as RESTIC_PASSWORD_COMMAND, would run a program.
    const bool allowed = name.starts_with("AWS_") || name.starts_with("RESTIC_REST_");
    check.require("backup.environment", allowed && is_name(name) && is_line(value.reveal()));
  }
}

void check_backup_fields(const protocol::NodeSpec& spec, FieldChecker& check) {
  using namespace spec_formats;
  check_repository_fields(spec.backup.repository, check);
  if (spec.backup.seed_repository) check_repository_fields(*spec.backup.seed_repository, check);
  check("backup.restored_backup", is_name, spec.backup.restored_backup);
  if (!spec.task || !spec.task->job) return;
  check("task.job.target.backup", is_name, spec.task->job->target.backup);
  check("task.job.target.to_gtid", is_name, spec.task->job->target.to_gtid);
  check("task.job.from_cluster", is_name, spec.task->job->from_cluster);
}

}  // namespace

Result<void> validate_spec(const protocol::NodeSpec& spec) {
  FieldChecker check;
  check_host_fields(spec, check);
  check_package_fields(spec.packages, check);
  check_container_fields(spec, check);
  check_database_fields(spec, check);
  check_backup_fields(spec, check);
  check_account_fields(spec.accounts, check);
  if (spec.live_import) check_import_fields(*spec.live_import, check);
  if (spec.site) check_site_fields(*spec.site, check);
  if (check.problem.empty()) return {};
  return refusal(Reason::InvalidSpec, check.problem +
                                          ", so the node keeps its previous spec; correct "
                                          "skep.yaml, or else restore the state directory");
}

}  // namespace skep::agent
