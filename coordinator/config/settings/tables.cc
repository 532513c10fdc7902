#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {

Config default_config() {
  Config config;
  // These members are part of the protocol, which has no default images.
  config.consul.image = "skep/consul:1.8.7";
  config.client.image = "skep/proxy:1";
  config.probe_image = "skep/probe:1";
  return config;
}

// The manual and the starter have the sections in this order.
Settings all_settings(Config& config) {
  Settings all = general_settings(config);
  for (NodeConfig& node : config.nodes) append(all, node_settings(node), node.name.value);
  append(all, network_settings(config));
  append(all, ssh_settings(config));
  if (config.jump_host) append(all, jump_host_settings(*config.jump_host));
  append(all, account_settings());
  for (const protocol::DatabaseSpec& database : config.accounts.spec.databases)
    append(all, database_settings(), database.name);
  for (protocol::UserSpec& user : config.accounts.spec.users)
    append(all, user_settings(user, config.accounts), user.name);
  append(all, backup_settings(config));
  append(all, replica_of_settings(config));
  append(all, galera_settings(config));
  append(all, disk_settings(config));
  append(all, client_settings(config));
  append(all, security_settings(config));
  append(all, watch_settings(config));
  append(all, auto_replace_settings(config));
  append(all, console_settings(config));
  append(all, package_settings(config));
  append(all, engine_settings(config));
  append(all, image_settings(config));
  for (auto& [host, account] : config.registries) append(all, registry_settings(account), host);
  append(all, consul_settings(config));
  append(all, resolv_settings(config));
  return all;
}

}  // namespace skep::coordinator::config
