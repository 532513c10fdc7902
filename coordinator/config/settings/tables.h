// The tables that declare the keys of skep.yaml, other than those of the providers.
//
// Each function binds its settings to its argument, which must outlive them.

#pragma once

#include <string>

#include "coordinator/config/config.h"
#include "coordinator/config/settings/setting.h"

namespace skep::coordinator::config {

/// Returns the Config that the parser starts from.
Config default_config();

/// Returns the settings of all tables below, with those of an entry once for each in `config`.
Settings all_settings(Config& config);

Settings general_settings(Config& config);
Settings node_settings(NodeConfig& node);
Settings ssh_settings(Config& config);
Settings jump_host_settings(JumpHost& jump);
Settings account_settings();
Settings database_settings();
Settings user_settings(protocol::UserSpec& user, const AccountsConfig& accounts);
Settings backup_settings(Config& config);
Settings replica_of_settings(Config& config);
Settings galera_settings(Config& config);
Settings client_settings(Config& config);
Settings network_settings(Config& config);
Settings disk_settings(Config& config);
Settings security_settings(Config& config);
Settings watch_settings(Config& config);
Settings auto_replace_settings(Config& config);
Settings console_settings(Config& config);
Settings package_settings(Config& config);
Settings engine_settings(Config& config);
Settings image_settings(Config& config);
Settings registry_settings(RegistryAccount& account);
Settings consul_settings(Config& config);
Settings resolv_settings(Config& config);

/// Returns the file or the command, for `skep plan`.
std::string password_source_text(const PasswordSource& source);

}  // namespace skep::coordinator::config
