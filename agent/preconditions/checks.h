// The functions of each Precondition. Each pair is documented at its definition.

#pragma once

#include "agent/preconditions/precondition.h"

namespace skep::agent::preconditions {

// accounts.cc and settings.cc
Probes probe_root_account(const Node& node);
Finding check_root_account(const Node& node, Results results);
Probes probe_sst_account(const Node& node);
Finding check_sst_account(const Node& node, Results results);
Probes probe_sst_auth(const Node& node);
Finding check_sst_auth(const Node& node, Results results);
Probes probe_variables(const Node& node);
Finding check_variables(const Node& node, Results results);

// docker.cc, firewall.cc and swarm.cc
Probes probe_images(const Node& node);
Finding check_images(const Node& node, Results results);
Probes probe_chains(const Node& node);
Finding check_chains(const Node& node, Results results);
Probes probe_bridge(const Node& node);
Finding check_bridge(const Node& node, Results results);
Probes probe_availability(const Node& node);
Finding check_availability(const Node& node, Results results);
Probes probe_managers(const Node& node);
Finding check_managers(const Node& node, Results results);
Probes probe_autolock(const Node& node);
Finding check_autolock(const Node& node, Results results);
Probes probe_attachment(const Node& node);
Finding check_attachment(const Node& node, Results results);

// firewall_rules.cc and network.cc
Probes probe_address(const Node& node);
Finding check_address(const Node& node, Results results);
Probes probe_firewall(const Node& node);
Finding check_firewall(const Node& node, Results results);
Probes probe_forwarding(const Node& node);
Finding check_forwarding(const Node& node, Results results);
Probes probe_net_limits(const Node& node);
Finding check_net_limits(const Node& node, Results results);
Probes probe_peer_ports(const Node& node);
Finding check_peer_ports(const Node& node, Results results);
Probes probe_proxy_ports(const Node& node);
Finding check_proxy_ports(const Node& node, Results results);
Probes probe_virtual_ip(const Node& node);
Finding check_virtual_ip(const Node& node, Results results);
Probes probe_galera_ports(const Node& node);
Finding check_galera_ports(const Node& node, Results results);

// host.cc and volume.cc
Probes probe_units(const Node& node);
Finding check_units(const Node& node, Results results);
Probes probe_programs(const Node& node);
Finding check_programs(const Node& node, Results results);
Probes probe_writability(const Node& node);
Finding check_writability(const Node& node, Results results);
Probes probe_free_space(const Node& node);
Finding check_free_space(const Node& node, Results results);
Probes probe_thin_pool(const Node& node);
Finding check_thin_pool(const Node& node, Results results);
Probes probe_permissions(const Node& node);
Finding check_permissions(const Node& node, Results results);
Probes probe_stray_files(const Node& node);
Finding check_stray_files(const Node& node, Results results);

// encryption.cc
Probes probe_disk_keys(const Node& node);
Finding check_disk_keys(const Node& node, Results results);
Finding check_tang_servers(const Node& node, Results results);

// certificates.cc
Probes probe_certificates(const Node& node);
Finding check_certificates(const Node& node, Results results);

// deleted_files.cc
Probes probe_binary_log(const Node& node);
Finding check_binary_log(const Node& node, Results results);
Probes probe_open_files(const Node& node);
Finding check_open_files(const Node& node, Results results);

}  // namespace skep::agent::preconditions
