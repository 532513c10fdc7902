#include "agent/preconditions/precondition.h"

#include "agent/clients/service_users.h"
#include "agent/preconditions/checks.h"
#include "common/reasons/certificates.h"
#include "common/reasons/clients.h"
#include "common/reasons/commands.h"
#include "common/reasons/galera.h"
#include "common/reasons/host.h"
#include "common/reasons/preconditions.h"
#include "common/reasons/storage.h"
#include "common/strings.h"

namespace skep::agent::preconditions {

// packaging/docs/health.md has the same list for operators.
std::span<const Precondition> table() {
  using namespace Reason;
  using enum protocol::Prevents;
  using enum When;
  using enum Cost;
  // clang-format off
  static constexpr Precondition kTable[]{
    // The database.
    {BadCertificateFile,   Restart,  Always,        0s, probe_certificates, check_certificates},
    {AgentLockedOut,       Restart,  MemberRuns,    2s, probe_root_account, check_root_account},
    {SstAccountBroken,     Donation, MemberRuns,    2s, probe_sst_account,  check_sst_account},
    {SstAuthChanged,       Nothing,  MemberRuns,    0s, probe_sst_auth,     check_sst_auth},
    {VariableChanged,      Nothing,  MemberRuns,    2s, probe_variables,    check_variables},
    // Docker and the swarm.
    {ImageMissing,         Restart,  DockerRuns,    0s, probe_images,       check_images},
    {DockerChainsMissing,  Restart,  DockerRuns,    2s, probe_chains,       check_chains},
    {DockerBridgeDown,     Restart,  DockerRuns,    2s, probe_bridge,       check_bridge},
    {SwarmNodeUnavailable, Restart,  DockerRuns,    0s, probe_availability, check_availability},
    {SwarmManagerDemoted,  Nothing,  DockerRuns,   10s, probe_managers,     check_managers},
    {SwarmAutolockEnabled, Reboot,   DockerRuns,    0s, probe_autolock,     check_autolock},
    {MemberDetached,       Restart,  DockerRuns,    4s, probe_attachment,   check_attachment},
    // The network.
    {PrivateAddressMissing, Restart, Always,       10s, probe_address,      check_address},
    {FirewallRulesMissing, Nothing,  Always,        2s, probe_firewall,     check_firewall},
    {IpForwardingDisabled, Restart,  DockerRuns,    0s, probe_forwarding,   check_forwarding},
    {ConnectionLimitTooLow, Nothing, DockerRuns,    0s, probe_net_limits,   check_net_limits},
    {PeerPortsUnreachable, Reboot,   ViewComplete, 10s, probe_peer_ports,   check_peer_ports},
    {GaleraPortsBlocked,   Restart,  ViewComplete, 10s, probe_galera_ports, check_galera_ports, High},
    {EndpointNotReady,     Nothing,  ViewComplete, 10s, probe_proxy_ports,  check_proxy_ports},
    {VirtualIpUnavailable, Nothing,  ViewComplete, 15s, probe_virtual_ip,   check_virtual_ip},
    // The host.
    {UnitDisabled,         Reboot,   Always,        0s, probe_units,        check_units},
    {StartProgramMissing,  Restart,  Always,        0s, probe_programs,     check_programs},
    {DiskCannotUnlock,     Reboot,   Always,        0s, probe_disk_keys,    check_disk_keys, High},
    {TangUnreachable,      Nothing,  Always,       10s, probe_disk_keys,    check_tang_servers, High},
    {VolumeReadOnly,       Restart,  Always,        0s, probe_writability,  check_writability},
    {VolumeExhausted,      Restart,  Always,        0s, probe_free_space,   check_free_space},
    {ThinPoolExhausted,    Restart,  Always,        0s, probe_thin_pool,    check_thin_pool},
    {DataNotAccessible,    Donation, Always,        2s, probe_permissions,  check_permissions, PerTable},
    {StrayTablespace,      Donation, MemberRuns,    0s, probe_stray_files,  check_stray_files, PerTable},
    {BinaryLogDeleted,     Restart,  Always,        2s, probe_binary_log,   check_binary_log},
    {DataFileDeleted,      Restart,  MemberRuns,   10s, probe_open_files,   check_open_files, PerTable},
  };
  // clang-format on
  return kTable;
}

Problem fixed_by_command(const Node& node, std::string message, Explanation explanation,
                         std::vector<std::string> argv) {
  explanation.fix.insert(explanation.fix.begin(), node.ssh(join(argv, " ")));
  return {.message = std::move(message),
          .explanation = std::move(explanation),
          .repairs = {{RunTool{.argv = std::move(argv)}}}};
}

Problem fixed_by_docker_restart(const Node& node, std::string message, Explanation explanation) {
  explanation.fix = {"Restart Docker, on one node at a time:",
                     node.ssh("systemctl restart docker")};
  return {.message = std::move(message),
          .explanation = std::move(explanation),
          .needs_docker_restart = true};
}

RunTool probe_tool(std::vector<std::string> argv) {
  return {.argv = std::move(argv), .timeout = kProbeTimeout};
}

std::vector<std::string> as_database_user(std::vector<std::string> argv) {
  const std::string id = std::to_string(kDatabaseUser);
  argv.insert(argv.begin(), {"setpriv", "--reuid=" + id, "--regid=" + id, "--clear-groups"});
  return argv;
}

}  // namespace skep::agent::preconditions
